/* The task of dk_isin(). */
#ifndef FRAME_EXPR_ISIN_H
#define FRAME_EXPR_ISIN_H

#include <cdask/context.h>

dk_status isin_register(dk_context *dk, dk_error *err) DK_NODISCARD;

#endif
