"""Events for ad hoc commendations (*khen thưởng đột xuất, theo chuyên đề*), which are decided without a ballot."""

from thidua.contracts.topics.commendations import CommendationDecided as CommendationDecided
from thidua.contracts.topics.commendations import CommendationProposed as CommendationProposed
from thidua.contracts.topics.commendations import CommendationRefused as CommendationRefused
from thidua.contracts.topics.commendations import CommendationRevoked as CommendationRevoked

CommendationsEvent = (
    CommendationProposed | CommendationDecided | CommendationRefused | CommendationRevoked
)
