/* Strings inside XML. */
#ifndef PLOT_XML_H
#define PLOT_XML_H

#include "base/text.h"

/* Appends `string` as character data. */
void xml_put(struct text *text, const char *string);

/* Appends the first character of `bytes` and returns how many bytes it took. "&" is escaped, "<" is
 * not. XML cannot hold every character: a control character becomes a blank, and invalid UTF-8
 * becomes U+FFFD. */
size_t xml_put_character(struct text *text, const char *bytes, size_t nbytes);

#endif
