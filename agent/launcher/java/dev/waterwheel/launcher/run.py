"""Runs a program as Python itself would. If it fails, a file says where and why.

Arguments: that file, "true" in a check, the program, and the program's own arguments.
"""
import json
import os
import sys
import traceback
import types


def place(source, line, column=None):
    """The column is that of the statement if Python does not know it."""
    text = source.splitlines()[line - 1] if 0 < line <= len(source.splitlines()) else ""
    return {"line": line, "column": column or len(text) - len(text.lstrip()) + 1}


def elsewhere(program, file, line):
    """Names a module of the job's files."""
    name = os.path.relpath(file, os.path.dirname(program))
    return "" if file == program or name.startswith("..") else " (%s, line %d)" % (name, line)


def thrown(error):
    """What Java said, if the error comes from there."""
    kinds = [c.__name__ for c in type(error).__mro__]
    if "Py4JJavaError" in kinds:
        return str(error).partition("\n: ")[2]
    return str(error) if "JavaException" in kinds else ""


def explain(error, program, source):
    frames = traceback.extract_tb(error.__traceback__)
    own = [f for f in frames if f.filename == program]
    said = {"java": thrown(error)}
    text = traceback.format_exception_only(type(error), error)[-1].strip()
    if isinstance(error, SystemExit):
        text = "The program called sys.exit(%r)" % (error.code,)
    if isinstance(error, SyntaxError) and error.lineno:
        if error.filename == program:
            return dict(said, message=text, **place(source, error.lineno, error.offset))
        text += elsewhere(program, error.filename, error.lineno)
    elif frames:
        files = [f for f in frames if f.filename == program or elsewhere(program, f.filename, 1)]
        text += elsewhere(program, files[-1].filename, files[-1].lineno) if files else ""
    if own:
        column = getattr(own[-1], "colno", None)
        said.update(place(source, own[-1].lineno, None if column is None else column + 1))
    else:
        said.update(place(source, 1))
    return dict(said, message=text)


def run(failure, check, program):
    if check == "true":
        os.environ["WATERWHEEL_CHECK"] = check
    with open(program, encoding="utf-8") as file:
        source = file.read()
    main = types.ModuleType("__main__")
    main.__file__ = program
    sys.modules["__main__"] = main
    sys.path[0] = os.path.dirname(program)
    try:
        exec(compile(source, program, "exec"), main.__dict__)
    except BaseException as error:
        if not isinstance(error, SystemExit) or error.code not in (None, 0):
            with open(failure, "w", encoding="utf-8") as file:
                json.dump(explain(error, program, source), file)
        raise


if __name__ == "__main__":
    own = sys.argv[1:4]
    del sys.argv[:3]
    run(*own)
