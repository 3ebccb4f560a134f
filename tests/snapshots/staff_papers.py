"""The papers on staff titles. Persons are not in the log, so these come from the worked example's workbook."""

import re

from services.portal.staff_honours.documents import DOCUMENTS
from tests.portal.features.workspace.office import new_cluster
from tests.portal.staff_honours import example
from tests.snapshots.texts import word_text

ACTIONS = ("in", *(f"{name}.docx" for name in DOCUMENTS))


async def staff_papers(folder):
    """Sign the example's decision, and return the text of its certificates and papers."""
    authority = new_cluster(folder, ("SVH",))
    example.publish(authority, example.SALARY)
    office = authority.unit("SVH")
    example.publish(office, example.rules("SVH"))
    clerk = await example.Clerk(office).open(example.workbook(), example.DETAILS)
    await clerk.answer({clerk.key("S03", "choice/BK"): "yes"})
    await clerk.sign()
    sections = [f"=== {name}\n{word_text(await clerk.download(name))}\n" for name in ACTIONS]
    # The description has the checkpoint, and this log's keys are random.
    return re.sub(r"(?m)^description: .*\n| +$", "", "\n".join(sections))
