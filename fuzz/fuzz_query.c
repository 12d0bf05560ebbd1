/* Any bytes as an expression of query() or eval(). The parser refuses them with a position, or
 * gives a tree of limited depth whose nodes have what their kinds promise. */
#include <stdlib.h>
#include <string.h>

#include "frame/expr/query_syntax.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

/* The builder recurses as deep as the tree. */
#define HEIGHT_MAX 6000

static void check_tree(const struct query_node *node, int height)
{
    bool is_chain = node->kind == QUERY_LOGIC || node->kind == QUERY_ARITHMETIC ||
                    node->kind == QUERY_COMPARISON;
    bool is_applied =
        node->kind == QUERY_UNARY || node->kind == QUERY_ATTRIBUTE || node->kind == QUERY_CALL;
    bool is_named =
        node->kind == QUERY_STRING || node->kind == QUERY_NAME || node->kind == QUERY_VARIABLE;
    if (height > HEIGHT_MAX || ((is_applied || is_named) && !node->text) ||
        (is_applied && !node->children) || (is_chain && !(node->children && node->children->next)))
        abort();
    for (const struct query_node *child = node->children; child; child = child->next) {
        if (is_chain && child != node->children && !child->label)
            abort();
        check_tree(child, height + 1);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    struct memory *memory = memory_new(NULL, 0);
    char *source = calloc(1, nbytes + 1);
    struct query_node *statements = NULL;
    struct arena arena;
    dk_error err = {0};
    if (!memory || !source)
        abort();
    if (nbytes)
        memcpy(source, bytes, nbytes);
    arena_init(&arena, memory);
    dk_status status = query_parse(&arena, source, &statements, &err);
    if (status == DK_OK ? !statements : status != DK_EPARSE || !strstr(err.message, "position"))
        abort();
    for (const struct query_node *node = statements; status == DK_OK && node; node = node->next)
        check_tree(node, 0);
    arena_deinit(&arena);
    memory_close(memory);
    free(source);
    return 0;
}
