"""Which fields a browser's password manager may take for the sign-in code."""

lazy from playwright.sync_api import Page

_SAVABLE = """(fields) => fields.filter((field) => {
  const inputs = [...field.form.elements];
  const user = inputs.slice(0, inputs.indexOf(field)).findLast(({ type }) => type === "text");
  return field.autocomplete !== "one-time-code" || user?.value !== "Không phải mã đăng nhập";
}).map(({ id }) => id)"""


def savable_fields(page: Page) -> list[str]:
    """Return the ids of the password fields that lack the mark that Chrome skips, or a user name that no code has."""
    return list(page.locator("[type=password]").evaluate_all(_SAVABLE))
