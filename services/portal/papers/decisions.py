"""The wording that all requests for awards and all decisions on them share, which follows from who confers a title."""

from services.portal.papers.amounts import amount_with_words
from services.portal.papers.blocks import Block, Paragraph
from services.portal.papers.signatures import authority_signature_blocks
from thidua_server.rules.body_names import (
    SHORT_BLANK,
    signer_title_for_organisation,
)
lazy from services.portal.papers.document_data import DocumentData


def requested_action(issuer: str | None) -> str:
    """Return what the authority is asked to do about a title: confer it, or submit it to its *issuer*."""
    if issuer is None:
        return "quyết định tặng"
    return f"trình {signer_title_for_organisation(issuer).in_full} tặng"


def reward_clause(amount: int | None) -> str:
    """Return a reward in figures and words, or a blank."""
    return f"{SHORT_BLANK * 3} đồng" if amount is None else amount_with_words(amount)


def closing_articles(
    data: DocumentData, issuer: str | None, reward: str | None, bound: str, *copied: str
) -> tuple[Block, ...]:
    """Return a decision's article on the *reward*, if it has one, the article on who is *bound* by it, and the signature."""
    fund = "chi từ quỹ thi đua, khen thưởng theo quy định hiện hành"
    last = f"Điều {3 if reward else 2}"
    return (
        *([Paragraph(f"{reward}, {fund}.", "Điều 2.")] if reward else []),
        Paragraph(
            f"Quyết định này có hiệu lực kể từ ngày ký. {bound} có tên tại Điều 1 chịu trách nhiệm thi hành Quyết định này./.",
            f"{last}.",
        ),
        *authority_signature_blocks(
            data, f"Như {last}", *([data.authority_name] if issuer else []), *copied, issuer=issuer
        ),
    )
