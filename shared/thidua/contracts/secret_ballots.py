"""
Events of a secret ballot (*phiếu kín*): trustees, credentials, encrypted votes and the count.

Opening, extending, voiding, closing, tally and outcome use the events common to all ballots
(`thidua.contracts.ballots`). Group elements are decimal strings, as in the ``.bel`` archive, and a record is
the exact text stored in that archive. No event contains a plaintext choice, randomness, a secret credential
or a private key.
"""

from thidua.contracts.topics.secret_ballots import CredentialRegistered as CredentialRegistered
from thidua.contracts.topics.secret_ballots import Digest as Digest
from thidua.contracts.topics.secret_ballots import ElectionDrafted as ElectionDrafted
from thidua.contracts.topics.secret_ballots import ElectionFixed as ElectionFixed
from thidua.contracts.topics.secret_ballots import ElectionOpened as ElectionOpened
from thidua.contracts.topics.secret_ballots import Element as Element
from thidua.contracts.topics.secret_ballots import Holder as Holder
from thidua.contracts.topics.secret_ballots import KeyShareDestroyed as KeyShareDestroyed
from thidua.contracts.topics.secret_ballots import Owner as Owner
from thidua.contracts.topics.secret_ballots import PartiallyDecrypted as PartiallyDecrypted
from thidua.contracts.topics.secret_ballots import Proof as Proof
from thidua.contracts.topics.secret_ballots import Record as Record
from thidua.contracts.topics.secret_ballots import ResultPublished as ResultPublished
from thidua.contracts.topics.secret_ballots import Scalar as Scalar
from thidua.contracts.topics.secret_ballots import SealedShare as SealedShare
from thidua.contracts.topics.secret_ballots import SecretVoteCast as SecretVoteCast
from thidua.contracts.topics.secret_ballots import TallyEncrypted as TallyEncrypted
from thidua.contracts.topics.secret_ballots import TrackerChecked as TrackerChecked
from thidua.contracts.topics.secret_ballots import TrusteeCommitted as TrusteeCommitted
from thidua.contracts.topics.secret_ballots import TrusteeDrillPassed as TrusteeDrillPassed
from thidua.contracts.topics.secret_ballots import TrusteeGroup as TrusteeGroup
from thidua.contracts.topics.secret_ballots import TrusteeKeyConfirmed as TrusteeKeyConfirmed
from thidua.contracts.topics.secret_ballots import TrusteePublished as TrusteePublished
from thidua.contracts.topics.secret_ballots import TrusteeSharesSealed as TrusteeSharesSealed
from thidua.contracts.topics.secret_ballots import Uuid as Uuid

TrusteeEvent = (
    TrusteeCommitted
    | TrusteePublished
    | TrusteeSharesSealed
    | TrusteeKeyConfirmed
    | TrusteeDrillPassed
    | PartiallyDecrypted
    | KeyShareDestroyed
)


SecretBallotsEvent = (
    ElectionDrafted
    | TrusteeEvent
    | ElectionFixed
    | CredentialRegistered
    | ElectionOpened
    | SecretVoteCast
    | TrackerChecked
    | TallyEncrypted
    | ResultPublished
)
