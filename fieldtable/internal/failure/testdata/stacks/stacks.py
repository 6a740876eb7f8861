import json
import traceback


def find():
    return {}["customer"]


def parse():
    return json.loads('{"total": ')


def convert():
    try:
        parse()
    except ValueError as e:
        raise RuntimeError("cannot convert the message") from e


def save():
    try:
        find()
    except KeyError:
        raise LookupError("order 4711 is gone\nsee the log")


for name, step in ("plain", find), ("wrapped", convert), ("context", save):
    try:
        step()
    except Exception:
        print("===", name)
        print(traceback.format_exc(), end="")
