"""MariaDB Connector/C through ctypes. A call releases the interpreter's lock, so threads can wait side by side."""
import ctypes
from ctypes import c_char_p, c_int, c_uint, c_ulong, c_void_p

TYPE_LONGLONG = 8
POINTER_RESULTS = ("mysql_init", "mysql_real_connect", "mysql_store_result", "mysql_stmt_init")


class Bind(ctypes.Structure):
    """MYSQL_BIND of mariadb_stmt.h."""
    _fields_ = [("length", c_void_p), ("is_null", c_void_p), ("buffer", c_void_p), ("pointers", c_void_p * 5),
                ("lengths", c_ulong * 3), ("flags", c_uint * 2), ("buffer_type", c_int), ("bools", ctypes.c_char * 4),
                ("extension", c_void_p)]


class Handle(c_void_p):
    """Unlike a c_void_p, it stays a pointer when a function returns it."""


def load() -> ctypes.CDLL:
    loaded = ctypes.CDLL("libmariadb.so.3")
    for name in POINTER_RESULTS:
        getattr(loaded, name).restype = Handle
    loaded.mysql_error.restype = loaded.mysql_stmt_error.restype = c_char_p
    loaded.mysql_fetch_row.restype = ctypes.POINTER(c_char_p)
    loaded.mysql_stmt_bind_param.restype = ctypes.c_bool
    loaded.mysql_server_init(0, None, None)  # before any thread connects
    return loaded


LIBRARY = load()
