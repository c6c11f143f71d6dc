/* Cleans text for lines, labels and JSON. It includes names that users chose and that may have been
 * truncated. One byte of invalid UTF-8 makes Prometheus refuse the whole page. */
#ifndef LS_HEALTH_TEXT_H
#define LS_HEALTH_TEXT_H

/* In place: what is no UTF-8, and control characters, become question marks. */
void ls_health_text_tidy(char *text);

#endif
