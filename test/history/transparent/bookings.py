"""Books the turns of a few rooms under a row lock, as applications do, and finds a turn that was booked twice."""

import time
from collections import Counter
from typing import NamedTuple

from checker import FAIL, INFO, OK, Findings
from clients import Paced
from harness.sqlclient import SqlError
from workload import NOT_COMMITTED

ROOMS = (1, 2, 3)


class Booking(NamedTuple):
    key: int
    sent: float
    status: str  # OK, FAIL or INFO


class Booker(Paced):
    """Each booking is a row of its own, so only the room's lock keeps two of them apart."""

    pause = 0.05

    def __init__(self, *args: object) -> None:
        super().__init__(*args)
        self.bookings: list[Booking] = []

    def act(self) -> None:
        rng, execute = self.rng, self.connection.execute
        room, key = rng.choice(ROOMS), next(self.shared.values)
        execute(f"SET TRANSACTION ISOLATION LEVEL {rng.choice(['REPEATABLE READ', 'READ COMMITTED'])}")
        execute("BEGIN")
        execute(f"UPDATE h.rooms SET visits = visits + 1 WHERE id = {room}" if rng.random() < 0.2
                else f"SELECT id FROM h.rooms WHERE id = {room} FOR UPDATE")
        turn = self.value(f"SELECT COUNT(*) FROM h.bookings WHERE room = {room}")
        time.sleep(rng.choice([0, 0, 0.02, 0.2]))
        execute(f"INSERT INTO h.bookings VALUES ({key}, {room}, {turn})")
        sent, status = time.monotonic(), INFO
        try:
            execute("COMMIT")
            status = OK
        except SqlError as error:
            status = FAIL if error.number in NOT_COMMITTED else INFO
            raise
        finally:
            self.bookings.append(Booking(key, sent, status))


def check(bookings: list[Booking], stored: dict[int, tuple[int, int]], found: Findings) -> None:
    """stored: the room and the turn of each row."""
    for (room, turn), count in Counter(stored.values()).items():
        if count > 1:
            found.add("double booking", f"turn {turn} of room {room} has {count} rows")
    for booking in bookings:
        if booking.status == OK and booking.key not in stored:
            found.add("booking lost", f"{booking}")
        elif booking.status == FAIL and booking.key in stored:
            found.add("booking kept", f"{booking}")
