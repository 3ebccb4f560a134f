"""The words that say which years' results count towards a pledge's target."""

from thidua.language import Bilingual


def describe_counted_years(years: str, last_year: str) -> Bilingual | None:
    """Return the qualifier of a target in a pledge that ends with *last_year*, or ``None`` if it holds for each year."""
    if years == "sum":
        return Bilingual(
            f"tổng kết quả các năm của giao ước, đến hết năm {last_year}",
            f"the sum of the pledge's years, until the end of {last_year}",
        )
    if years == "last":
        return Bilingual(
            f"tính theo kết quả năm {last_year}, năm cuối của giao ước",
            f"for the result of {last_year}, the pledge's last year",
        )
    return None
