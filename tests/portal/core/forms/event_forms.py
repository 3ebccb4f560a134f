"""The form for any event, outside a site."""

from jinja2 import Environment, PackageLoader, StrictUndefined

from services.portal.core.desk.tasks import Task
from thidua.contracts import Scope
from thidua.deciding.offers import Offer

FORM = Environment(
    loader=PackageLoader("services.portal.core.desk"),
    autoescape=True,
    undefined=StrictUndefined,
    lstrip_blocks=True,
).from_string(
    '{% import "desk_parts.html" as d with context %}<form>{% for f in fields %}{{ d.field(f) }}{% endfor %}</form>'
)


def task_for(data):
    subject = "BVHTTDL" if data.SCOPE is Scope.REGISTRY else "BVHTTDL/BGPB/2020"
    return Task("", "/units/LCA", Offer(data, subject, frozenset(type(data).model_fields)), None)
