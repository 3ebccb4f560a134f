"""The route of an HTTP request through an office network, and the reason when a connection fails."""

import ssl
from collections.abc import Iterator
from contextlib import suppress
from ipaddress import ip_address, ip_network
from typing import Final
from urllib.request import getproxies, proxy_bypass

import httpx

from thidua.language import both, concat

# OpenSSL's X509_V_ERR codes, for which the ssl module has no names.
_OUTSIDE_VALIDITY: Final = (9, 10)
_OTHER_HOST: Final = (62, 64)
_MALFORMED_CHAIN: Final = (32, *range(78, 95))
"""OpenSSL's codes for missing or wrong extensions."""
_CA_EXTENSIONS: Final = (
    "-addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,keyCertSign,cRLSign"
)


def is_local(url: str | httpx.URL) -> bool:
    """
    Return whether a URL names this machine, or a host without a domain, such as a Compose service.

    A proxy cannot reach those, and would see the credentials that our processes send each other.
    """
    host = httpx.URL(url).host
    try:
        address = ip_address(host)
    except ValueError:
        return "." not in host or host.endswith(".localhost")
    return address.is_loopback or address.is_unspecified


def proxy_for(url: httpx.URL) -> str | None:
    """Return the proxy that the usual variables (``HTTPS_PROXY``, ``NO_PROXY`` …) select for a URL."""
    if is_local(url):
        return None
    proxies = getproxies()
    proxy = proxies.get(url.scheme) or proxies.get("all")
    if not proxy or proxy_bypass(f"{url.host}:{url.port}" if url.port else url.host):
        return None
    if any(_is_excepted(url, entry.strip().lower()) for entry in proxies.get("no", "").split(",")):
        return None
    return proxy if "://" in proxy else f"http://{proxy}"


def _is_excepted(url: httpx.URL, entry: str) -> bool:
    """Return whether an entry of ``NO_PROXY`` covers a URL, in a form that Docker accepts and urllib does not."""
    port = url.port or {"http": 80, "https": 443}.get(url.scheme)
    for name in (entry, entry.removesuffix(f":{port}")):
        with suppress(ValueError):
            if ip_address(url.host) in ip_network(name.strip("[]"), strict=False):
                return True
        if name in {"*", url.host} or (
            name.startswith(("*.", ".")) and url.host.endswith(name.lstrip("*"))
        ):
            return True
    return False


class CertificateError(httpx.ConnectError):
    """The server's certificate failed verification. The message has the remedy, because waiting does not help."""


def failure_reason(error: BaseException) -> str:
    """Return the type of a connection error, or the cause if TLS failed. The result never quotes a URL."""
    for cause in _causes(error):
        if isinstance(cause, ssl.SSLCertVerificationError):
            return f"TLS: {cause.verify_message}"
        if isinstance(cause, ssl.SSLError) and (reason := getattr(cause, "reason", None)):
            return f"TLS: {reason.lower().replace('_', ' ')}"
    return type(error).__name__


def _causes(error: BaseException | None) -> Iterator[BaseException]:
    while error is not None:
        yield error
        error = error.__cause__ or error.__context__


def _certificate_message(error: ssl.SSLCertVerificationError) -> str:
    if error.verify_code in _OUTSIDE_VALIDITY:
        remedy = both(
            "Hãy kiểm tra đồng hồ máy này, hoặc đề nghị người vận hành gia hạn chứng thư.",
            "Check this machine's clock, or ask the site's operator to renew the certificate.",
        )
    elif error.verify_code in _OTHER_HOST:
        remedy = both(
            "Hãy dùng đúng địa chỉ ghi trong chứng thư, hoặc báo người vận hành.",
            "Use the address that the certificate names, or tell the site's operator.",
        )
    elif error.verify_code in _MALFORMED_CHAIN:
        remedy = both(
            "Chứng thư thiếu hoặc sai phần mở rộng, nên người vận hành cần cấp lại. "
            f"Với CA, giữ nguyên khóa và tên, thêm vào lệnh openssl req -x509: {_CA_EXTENSIONS}. "
            "Chứng thư của máy chủ cần subjectAltName và authorityKeyIdentifier.",
            "A certificate has a missing or wrong extension, so the operator must issue it again. "
            f"For the CA, keep its key and name, and add to openssl req -x509: {_CA_EXTENSIONS}. "
            "The site's certificate needs subjectAltName and authorityKeyIdentifier.",
        )
    else:
        remedy = both(
            'Hãy xin người vận hành tệp chứng thư CA (PEM), rồi khai báo bằng ca_file = "…" trong thidua.toml, key join --ca-file, hoặc biến SSL_CERT_FILE.',
            'Get the CA certificate (PEM) from the operator, and name it with ca_file = "…" in thidua.toml, key join --ca-file, or SSL_CERT_FILE.',
        )
    untrusted = both(
        "chứng thư của máy chủ không được tin cậy", "the site's certificate is not trusted"
    )
    return concat(untrusted, f" ({error.verify_message}). ", remedy)


class _Routes[T: (httpx.HTTPTransport, httpx.AsyncHTTPTransport)]:
    """One transport for each proxy in use. Each is made on first use, so an unused proxy setting cannot fail."""

    def __init__(self, kind: type[T], verify: ssl.SSLContext | bool) -> None:
        self._kind: type[T] = kind
        self._verify = httpx.create_ssl_context(verify)
        self.opened: dict[str | None, T] = {}

    def select(self, request: httpx.Request) -> T:
        proxy = proxy_for(request.url)
        if proxy not in self.opened:
            try:
                self.opened.setdefault(proxy, self._kind(self._verify, proxy=proxy))
            except ImportError, ValueError, httpx.InvalidURL:
                # The setting may contain a password.
                message = concat(
                    "HTTPS_PROXY, HTTP_PROXY, ALL_PROXY: ",
                    both("cần dạng", "expected"),
                    " http://HOST:PORT",
                )
                raise httpx.ProxyError(message, request=request) from None
        return self.opened[proxy]


class Transport(httpx.BaseTransport):
    """A transport that sends each request through the proxy that :func:`proxy_for` selects."""

    def __init__(self, verify: ssl.SSLContext | bool = True) -> None:
        self._routes = _Routes(httpx.HTTPTransport, verify)

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        try:
            return self._routes.select(request).handle_request(request)
        except httpx.ConnectError as error:
            for cause in _causes(error):
                if isinstance(cause, ssl.SSLCertVerificationError):
                    raise CertificateError(_certificate_message(cause), request=request) from error
            raise

    def close(self) -> None:
        for transport in self._routes.opened.values():
            transport.close()


class AsyncTransport(httpx.AsyncBaseTransport):
    """The asynchronous form of :class:`Transport`."""

    def __init__(self, verify: ssl.SSLContext | bool = True) -> None:
        self._routes = _Routes(httpx.AsyncHTTPTransport, verify)

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        return await self._routes.select(request).handle_async_request(request)

    async def aclose(self) -> None:
        for transport in self._routes.opened.values():
            await transport.aclose()
