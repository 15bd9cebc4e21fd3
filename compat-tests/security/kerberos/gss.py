"""A client of GSSAPI token by token, for what kcat does not do."""
import ctypes
from ctypes import byref, c_char_p, c_size_t, c_uint32, c_void_p


class Buffer(ctypes.Structure):
    _fields_ = [("count", c_size_t), ("start", c_void_p)]


def given(data):
    return byref(Buffer(len(data), ctypes.cast(c_char_p(data), c_void_p)))


def call(name, *arguments):
    major = getattr(ctypes.CDLL("libgssapi_krb5.so.2"), name)(byref(c_uint32()), *arguments)
    assert major == 0, f"{name}: {major:#x}"


class Client:
    """Like Java's client, it does not ask the broker to prove itself."""

    def __init__(self, cache):
        self.context, target, token = c_void_p(), c_void_p(), Buffer()
        call("gss_krb5_ccache_name", cache.encode(), None)
        call("gss_import_name", given(b"kafka/127.0.0.1"), None, byref(target))
        call("gss_init_sec_context", None, byref(self.context), target, None, 0, 0, None, None, None, byref(token),
             None, None)
        self.ticket = ctypes.string_at(token.start, token.count)

    def choice(self, message=b"\1\0\0\0"):
        """The last token: the security layer, and perhaps a name."""
        token = Buffer()
        call("gss_wrap", self.context, 0, 0, given(message), None, byref(token))
        return ctypes.string_at(token.start, token.count)
