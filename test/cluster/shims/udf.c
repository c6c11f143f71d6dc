/* The smallest function that CREATE FUNCTION ... SONAME accepts. */
char answer_init(void);
long long answer(void);

char answer_init(void)
{
    return 0;
}

long long answer(void)
{
    return 1;
}
