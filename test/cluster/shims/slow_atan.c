/* Preloaded into a server. While the file "slow" lies beside its data directory, ATAN() takes 2 ms.
 * An ALTER TABLE that computes it for each row then lasts as long as a test wants, without load. */
#include <math.h>
#include <unistd.h>

double atan(double x)
{
    if (access("../slow", F_OK) == 0) {
        usleep(2000);
    }
    return atan2(x, 1);
}
