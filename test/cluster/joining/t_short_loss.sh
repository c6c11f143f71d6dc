# As one_donor, but the component is back within milliseconds. The joiner's stream goes on then, with the
# view of the return in it, and the state that it gets has that view already: it says once more that its
# state is complete, or it would never be synced.
AT_ONCE=yes
. "$(dirname "$0")/joining/t_one_donor.sh"
