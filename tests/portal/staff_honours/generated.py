"""Random records of an office."""

from typing import get_args

from thidua.contracts.topics.honours import Appraisal, Reach
from thidua.honours.records import Entry, Record


def staff(random, count, year, years=10, gaps=0.1):
    """Return *count* persons in divisions of ten, each year of whose history is unknown with the chance *gaps*."""

    def history(value, last=year):
        return {
            when: value() for when in range(year - years + 1, last + 1) if random.random() >= gaps
        }

    def titles():
        return [
            name
            for name, chance in {"LĐTT": 0.9, "CSTĐCS": 0.3, "BK": 0.05}.items()
            if random.random() < chance
        ]

    def classes():
        return history(lambda: random.choices(("none", *get_args(Appraisal)), (1, 1, 2, 12, 5))[0])

    persons = [
        Record(
            "individual",
            f"Nguyễn Văn {chr(65 + number % 26)}",
            f"{number:04}",
            random.choice(("male", "female", "")),
            f"{1 + number % 28:02}/03/1980",
            "Chuyên viên",
            f"Phòng {number // 10}",
            year - random.randrange(30),
            on_hold=random.random() < 0.05,
            classes=classes(),
            titles=history(titles, year - 1),
            initiatives=history(
                lambda: random.choices(get_args(Reach), k=random.choice((0, 0, 0, 1, 2)))
            ),
            disciplined=[year] * (random.random() < 0.03),
            entries={
                "CSTĐCS": Entry(votes=random.randrange(10)),
                "GK": Entry(attested=random.random() < 0.1),
            },
        )
        for number in range(count)
    ]
    names = dict.fromkeys(person.division for person in persons)
    return [*persons, *(Record("division", name, classes=classes()) for name in names)]
