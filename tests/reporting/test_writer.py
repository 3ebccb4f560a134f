"""Whatever people type, every database stores it as it is, and a document as its one JSON text."""

from sqlalchemy import Engine, MetaData, Table

from services.reporting.engine.columns import (
    boolean_column,
    canonical_json,
    integer_column,
    json_column,
    text_column,
)
from services.reporting.engine.database import write_transaction
from services.reporting.engine.writer import TableWriter

ODD = 'Sở "A" \\u0000 %s {x}, \'\t\n\x01\u2028😀'
DOCUMENTS = (None, ODD, [], {"b": [2**70, None], ODD: True, "a": {}})


def test_texts_and_documents_come_back_as_they_were_written(engine: Engine) -> None:
    table = Table(
        "odd",
        MetaData(),
        integer_column("at", key=True),
        text_column("on"),
        boolean_column("is"),
        json_column("said"),
    )
    rows = [
        {"at": 2**53 + n, "on": on, "is": bool(n), "said": said}
        for n, (on, said) in enumerate(zip((ODD, "null", "", None), DOCUMENTS, strict=True))
    ]
    with write_transaction(engine) as connection:
        table.create(connection)
        writer = TableWriter(table, connection.dialect)
        writer.write(connection, [rows[0] | {"said": ["replaced"]}])
        writer.write(connection, rows)
        assert connection.execute(table.select().order_by("at")).mappings().all() == rows
        stored = connection.exec_driver_sql("SELECT said FROM odd ORDER BY at").scalars().all()
    assert stored == [None, *map(canonical_json, DOCUMENTS[1:])]
