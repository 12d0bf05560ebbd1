/* Parses the expressions of DataFrame.query() and eval() into a syntax tree. The grammar is a
 * subset of Python's, with pandas' changes: & and | bind like `and` and `or`, `name` quotes a
 * column, and @name is a variable. */
#ifndef FRAME_EXPR_QUERY_SYNTAX_H
#define FRAME_EXPR_QUERY_SYNTAX_H

#include "base/arena.h"
#include "base/error.h"

enum query_kind {
    QUERY_INTEGER,    /* `integer` */
    QUERY_FLOAT,      /* `real` */
    QUERY_BOOL,       /* `integer` */
    QUERY_STRING,     /* `text` */
    QUERY_NAME,       /* `text`: a column or the index */
    QUERY_VARIABLE,   /* `text` */
    QUERY_LIST,       /* of the children */
    QUERY_UNARY,      /* `text`, "neg" or "not", of the child */
    QUERY_LOGIC,      /* the children, each joined to those before by its `label`: "and", "or" */
    QUERY_ARITHMETIC, /* the same with "add", "mul" ... */
    QUERY_COMPARISON, /* each child is compared with the one before: "lt", "in", "not in" ... */
    QUERY_ATTRIBUTE,  /* `text`, such as "dt.year", of the child */
    QUERY_CALL        /* the method `text` of the first child; the others are its arguments */
};

struct query_node {
    enum query_kind kind;
    const char *text;
    int64_t integer;
    double real;
    /* The operator before it, the keyword of an argument, or the column that a statement assigns.
     * NULL: none. */
    const char *label;
    struct query_node *children;
    struct query_node *next; /* sibling, or statement */
};

/* `*out` is the first of the statements, one for each line that is not blank. They live in `arena`.
 * Errors: DK_EPARSE, with the position; DK_ENOMEM. */
dk_status query_parse(struct arena *arena, const char *source, struct query_node **out,
                      dk_error *err) DK_NODISCARD;

#endif
