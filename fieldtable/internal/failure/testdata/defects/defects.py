import datetime, decimal, json, traceback, typing
import jsonschema, marshmallow, pydantic

class Film(pydantic.BaseModel):
    title: str = ''
    year: int = 0
    runtime: int = 0
    rating: typing.Literal['G', 'R'] = 'G'
    cast: list[int] = []

SCHEMA = {'properties': {'year': {'type': 'integer'}, 'runtime': {'type': 'integer'}, 'rating': {'enum': ['G', 'R']}}}
Form = marshmallow.Schema.from_dict({'year': marshmallow.fields.Int(), 'runtime': marshmallow.fields.Int()})

def route(flight):
    return flight['origin'], flight['dest']

DEFECTS = {
    'pydantic-year': lambda v, n: Film(year=v),
    'pydantic-runtime': lambda v, n: Film(runtime=v),
    'pydantic-title': lambda v, n: Film(title=n),
    'pydantic-enum': lambda v, n: Film(rating=v),
    'pydantic-list': lambda v, n: Film(cast=[1] * n + [v] * n),
    'jsonschema-year': lambda v, n: jsonschema.validate({'year': v}, SCHEMA),
    'jsonschema-runtime': lambda v, n: jsonschema.validate({'runtime': v}, SCHEMA),
    'jsonschema-enum': lambda v, n: jsonschema.validate({'rating': v}, SCHEMA),
    'jsonschema-no-title': lambda v, n: jsonschema.validate({'id': v}, {'required': ['title']}),
    'jsonschema-no-year': lambda v, n: jsonschema.validate({'id': v}, {'required': ['year']}),
    'marshmallow-year': lambda v, n: Form().load({'year': v}),
    'marshmallow-runtime': lambda v, n: Form().load({'runtime': v}),
    'key-origin': lambda v, n: route({'dest': v}),
    'key-dest': lambda v, n: route({'origin': v}),
    'key-lookup': lambda v, n: {}[v],
    'int': lambda v, n: int(v),
    'date': lambda v, n: datetime.datetime.strptime(v, '%Y-%m-%d'),
    'json': lambda v, n: json.loads(' ' * n + v),
    'decimal': lambda v, n: decimal.Decimal(v),
}
for name, defect in DEFECTS.items():
    for n, v in enumerate(['MIA', 'soon', 'Blue Sky 2'], 1):
        try:
            defect(v, n)
        except Exception:
            print('===', name)
            print(traceback.format_exc(), end='')
