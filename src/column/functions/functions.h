/* The functions that column expressions call, such as "add", "dt.round" or "str.lower". Each is a
 * row of a table in one of the files here, which says all there is to know of it: adding one takes
 * a kernel, a row and a test.
 *
 * Programs that go to other processes name their functions, and what strangers send is checked by
 * the same rule that gives the type of a result. */
#ifndef COLUMN_FUNCTIONS_H
#define COLUMN_FUNCTIONS_H

#include "column/vec.h"

#define FUNCTION_INPUTS_MAX 32

/* What is known of an input before anything runs. */
struct function_input {
    dk_type type;
    const struct view *value; /* of a literal; NULL: known when it runs */
    /* Of a literal as the user wrote it: where the rule writes the value that the kernel takes, if
     * that is another one. NULL: it is no literal, or has the form that the kernel takes. */
    struct vec *form;
    bool is_formed; /* the rule wrote it */
};

/* A call as its rule sees it. */
struct function_use {
    const struct column_function *function;
    struct function_input inputs[FUNCTION_INPUTS_MAX];
    int32_t ninputs;
    dk_type type;  /* out: of the result */
    bool is_first; /* out: the result is the first input, and nothing has to be computed */
};

/* Finds the type of the result, and gives literals the form that the kernel takes.
 * Errors: DK_ETYPE, and what else is wrong with the values of literals. */
typedef dk_status (*function_rule)(struct function_use *use, dk_error *err);

/* Computes `out`, whose type the rule gave. An input of one row stands for as many rows as the
 * others have. */
typedef dk_status (*function_kernel)(const struct column_function *function,
                                     const struct view *const *inputs, int32_t ninputs,
                                     struct vec *out, dk_error *err);

/* The kernel of a function that derives state from its literals, such as a compiled pattern or a
 * hash table. A program prepares the state once, and all its threads run the kernel with it. */
struct prepared_kernel {
    /* `inputs` have passed the rule, and all but the first are literals. The first is not read.
     * The state may borrow their values.   Errors: DK_ENOMEM, and those of the literals. */
    dk_status (*prepare)(struct memory *memory, const struct column_function *function,
                         const struct view *const *inputs, int32_t ninputs, void **state,
                         dk_error *err);
    dk_status (*run)(const void *state, const struct view *in, struct vec *out, dk_error *err);
    void (*release)(void *state);
};

/* Where the nulls of a function's result come from. */
enum null_rule {
    NULLS_MAY_ARISE,     /* from any input, and from the function itself */
    NULLS_OF_OPERANDS,   /* an integer result has only those of the inputs */
    NULLS_OF_CHOICE,     /* each value is that of an input */
    NULLS_WITHOUT_OTHER, /* the same, and null stands in for a last input that is left out */
    NULLS_OF_FIRST,      /* as NULLS_MAY_ARISE, but the other inputs do not count */
    NULLS_OF_LAST,
    NULLS_OF_CAST,
    NULLS_UNCHANGED /* exactly those of the first input */
};

struct column_function {
    const char *name;
    const char *symbol; /* of an operator, as it is written; NULL: the first input has a method */
    /* The names of the inputs behind the first, with blanks between; "...": more of the same. */
    const char *parameters;
    const char *help;
    int8_t least; /* number of inputs */
    int8_t most;
    bool is_attribute; /* written without parentheses */
    bool takes_list; /* all inputs behind the first, which are literals, come in one of many rows */
    bool wants_same_columns; /* of two frames, else one may lack some */
    bool fills; /* the result is the first input where that has no missing value, of its own type */
    bool joins_keys;       /* the result is the row key of the inputs; `op`: of missing ones, too */
    bool gives_positions;  /* a pass numbers its rows in place of the kernel */
    bool takes_containers; /* inputs may be lists and structs */
    int32_t op; /* what the rule and the kernel are told, where several rows share them */
    enum null_rule nulls;
    /* The greatest absolute value of an integer result, given those of the first and last input.
     * NULL: that of the inputs if `nulls` says that the values are theirs, else unknown. */
    double (*bound)(int32_t op, double first, double last);
    function_rule rule;
    function_kernel kernel;
    const struct prepared_kernel *prepared; /* NULL: `kernel` has nothing to prepare */
    /* Shows the result, of type `type`, as a part of an input. False, or NULL: `kernel` makes it.
     */
    bool (*window)(const struct view *const *inputs, dk_type type, struct view *out);
};

/* Ends with a row without a name. */
extern const struct column_function arithmetic_functions[];
extern const struct column_function comparison_functions[];
extern const struct column_function membership_functions[];
extern const struct column_function replacement_functions[];
extern const struct column_function logic_functions[];
extern const struct column_function number_functions[];
extern const struct column_function text_functions[];
extern const struct column_function pattern_functions[];
extern const struct column_function time_functions[];
extern const struct column_function choice_functions[];
extern const struct column_function missing_functions[];
extern const struct column_function conversion_functions[];
extern const struct column_function logical_functions[];

/* The function called `name`; NULL: there is none. */
const struct column_function *function_find(const char *name);
/* The same.   Errors: DK_EINVAL, with the names that could have been meant. */
dk_status function_get(const char *name, const struct column_function **out,
                       dk_error *err) DK_NODISCARD;

/* Whether it can have so many inputs.   Errors: DK_EINVAL. */
dk_status function_takes(const struct column_function *function, size_t ninputs,
                         dk_error *err) DK_NODISCARD;
/* Finds the type of the result of a call, whose inputs `use` has.
 * Errors: DK_EINVAL (it takes another number of inputs), and those of its rule. */
dk_status function_resolve(struct function_use *use, dk_error *err) DK_NODISCARD;

/* The `kernel` of functions with a prepared one: prepares, runs and releases it. */
dk_status function_run_unprepared(const struct column_function *function,
                                  const struct view *const *inputs, int32_t ninputs,
                                  struct vec *out, dk_error *err) DK_NODISCARD;

/* Whether a call of one of pattern_functions searches for a plain substring, which cannot exceed a
 * limit as a regular expression can. The first input is not read. */
bool pattern_is_substring(const struct column_function *function, const struct view *const *inputs,
                          int32_t ninputs);

#endif
