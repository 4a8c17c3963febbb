"""Stands in for `ssl`, so that HTTP clients can be imported and can ask for HTTPS.

apex makes the connection, and always verifies the server against the system's certificates. An
option that would narrow that trust or identify the client raises `SSLError`, because ignoring it
would be unsafe. Options that weaken the checks, or tune the protocol, have no effect.
"""

import os
from enum import Enum, IntEnum
from typing import Any, NoReturn

OPENSSL_VERSION = "OpenSSL 3.0.0 (emulated by apex)"
"""urllib3 warns of any other library."""
OPENSSL_VERSION_INFO = (3, 0, 0, 0, 0)
OPENSSL_VERSION_NUMBER = 0x30000000

HAS_ALPN = HAS_NEVER_CHECK_COMMON_NAME = HAS_SNI = HAS_TLSv1_2 = HAS_TLSv1_3 = True
PROTOCOL_SSLv23 = PROTOCOL_TLS = 2
PROTOCOL_TLSv1_2 = 5
PROTOCOL_TLS_CLIENT = 16
PROTOCOL_TLS_SERVER = 17
OP_ALL = OP_NO_COMPRESSION = OP_NO_RENEGOTIATION = OP_NO_TICKET = 0
OP_NO_SSLv2 = OP_NO_SSLv3 = OP_NO_TLSv1 = OP_NO_TLSv1_1 = 0
VERIFY_DEFAULT = VERIFY_X509_PARTIAL_CHAIN = VERIFY_X509_STRICT = 0


class VerifyMode(IntEnum):
    CERT_NONE = 0
    CERT_OPTIONAL = 1
    CERT_REQUIRED = 2


CERT_NONE, CERT_OPTIONAL, CERT_REQUIRED = VerifyMode


class TLSVersion(IntEnum):
    MINIMUM_SUPPORTED = -2
    MAXIMUM_SUPPORTED = -1
    TLSv1 = 0x301
    TLSv1_1 = 0x302
    TLSv1_2 = 0x303
    TLSv1_3 = 0x304


class Purpose(Enum):
    SERVER_AUTH = 1
    CLIENT_AUTH = 2


class SSLError(OSError):
    pass


class SSLCertVerificationError(SSLError, ValueError):
    pass


class SSLEOFError(SSLError):
    pass


class SSLSyscallError(SSLError):
    pass


class SSLWantReadError(SSLError):
    pass


class SSLWantWriteError(SSLError):
    pass


class SSLZeroReturnError(SSLError):
    pass


CertificateError = SSLCertVerificationError


def _refuse_other_protocols(*_: object, **__: object) -> NoReturn:
    raise SSLError("a tool has TLS only for HTTP; use urllib, urllib3, requests or httpx")


class MemoryBIO:
    __init__ = _refuse_other_protocols


class SSLObject:
    __init__ = _refuse_other_protocols


class SSLSocket:
    """A connection that apex can secure."""

    def start_tls(self, server_hostname: str | None) -> None:
        raise NotImplementedError

    def getpeercert(self, binary_form: bool = False) -> NoReturn:
        raise SSLError("apex verifies the server, and a tool cannot see its certificate")


class SSLContext:
    def __init__(self, protocol: int = PROTOCOL_TLS_CLIENT) -> None:
        self.protocol = protocol
        self.check_hostname = True
        self.verify_mode = CERT_REQUIRED
        self.verify_flags = VERIFY_DEFAULT
        self.options = OP_ALL
        self.minimum_version = TLSVersion.TLSv1_2
        self.maximum_version = TLSVersion.MAXIMUM_SUPPORTED
        self.post_handshake_auth = None

    def load_verify_locations(
        self, cafile: Any = None, capath: object = None, cadata: object = None
    ) -> None:
        # apex trusts the roots of browsers too, which is what certifi has.
        is_certifi = not cafile or os.fsdecode(cafile).endswith("/certifi/cacert.pem")
        if capath or cadata or not is_certifi:
            raise SSLError(
                "a tool cannot choose whom to trust; add the certificate authority to the "
                "system's, restart the daemon, and remove the option"
            )

    def load_cert_chain(self, *_: object, **__: object) -> NoReturn:
        raise SSLError("a tool cannot use a client certificate; log in with a header instead")

    def _leave_to_apex(self, *_: object, **__: object) -> None:
        pass

    load_default_certs = set_default_verify_paths = _leave_to_apex
    set_alpn_protocols = set_ciphers = _leave_to_apex

    def wrap_socket(
        self, sock: object, *_: object, server_hostname: str | None = None, **__: object
    ) -> SSLSocket:
        if not isinstance(sock, SSLSocket):
            _refuse_other_protocols()
        sock.start_tls(server_hostname)
        return sock

    wrap_bio = _refuse_other_protocols


def create_default_context(purpose: Purpose = Purpose.SERVER_AUTH, **trusted: Any) -> SSLContext:
    context = SSLContext()
    context.load_verify_locations(**trusted)
    return context


_create_default_https_context = _create_stdlib_context = create_default_context
_create_unverified_context = create_default_context
