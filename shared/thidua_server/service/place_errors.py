"""The failure of a place on other hardware, whether it is a bucket or a folder."""

from thidua.errors import RetryError


class PlaceUnavailableError(RetryError):
    """The place at ``address`` did not answer, or refused a request, for the ``reason`` given."""

    def __init__(self, message: str, address: object, reason: str) -> None:
        super().__init__(message)
        self.address = address
        self.reason = reason
