"""Answering the questions of a review in the browser."""


def open_questions(page):
    """Return the ticks that the review waits for, except the one about personal data."""
    return page.locator("[data-question]:not(#nobodys):visible").all()


def confirm_all(page):
    """Tick them, as a user does who has checked what they state. Return how many there were."""
    boxes = open_questions(page)
    for box in boxes:
        box.check()
    return len(boxes)


def name_the_place(page):
    """Type the place of a conference that the step on its screen convenes."""
    for field in page.locator("#step [name=place]").all():
        field.fill("Hội trường")


def confirm_step(page):
    """Confirm the dialog of a step that has questions, and wait for its signing. Return the clicks."""
    if not (ticks := confirm_all(page)):
        return 0
    page.locator("#review-sign").click()
    page.locator("#live:not([aria-busy])").wait_for()
    return ticks + 1
