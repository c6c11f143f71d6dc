/* Cleans text for lines, labels and JSON. It includes names that users chose and that may have been
 * truncated. One byte of invalid UTF-8 makes Prometheus refuse the whole page. */
#ifndef LS_HEALTH_TEXT_H
#define LS_HEALTH_TEXT_H

/* In place: what is no UTF-8, and control characters, become question marks. */
void ls_health_text_tidy(char *text);

/* Returns the text with N in place of each number that may change while a problem lasts, for
 * free(). In a metric's label every change would begin a new series. Names, addresses and the
 * numbers of connections and errors stay. */
char *ls_health_text_without_figures(const char *text);

#endif
