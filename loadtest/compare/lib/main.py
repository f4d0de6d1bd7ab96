"""Entry point of loadtest/compare/run: options, modes, and an end that leaves nothing running."""

import argparse
import contextlib
import fnmatch
import http.client
import os
import shlex
import shutil
import signal
import subprocess
import sys
import textwrap
import types
from pathlib import Path

import builds
import disk
import endurance
import engines
import features
import features_rows
import first_minute
import growth
import members
import memory
import network
import operations
import overload
import security
import slow_fsync
import stall
import throughput
import turns
import ycsb
import ycsb_rows
from machine import Failure, Stage, describe, fdatasync_millis, percentile
from report import Results, progress
from subjects import ALL

ROOT = Path(__file__).resolve().parents[3]
MODES = {
    "compare": throughput,
    "ycsb": ycsb,
    "features": features,
    "stall": stall,
    "growth": growth,
    "turns": turns,
    "first-minute": first_minute,
    "builds": builds,
    "members": members,
    "memory": memory,
    "endurance": endurance,
    "disk": disk,
    "operations": operations,
    "overload": overload,
    "engines": engines,
    "security": security,
}
# Each of these takes long, or needs more than the others, so `all` leaves them out.
BY_NAME_ONLY = ("features", "operations", "overload")
SUBJECTS = list(dict.fromkeys([*ALL, *(kind.name for kind in (*stall.SUBJECTS, *ycsb.SUBJECTS))]))
MODE_DEFAULTS = {
    "endurance": endurance.DEFAULTS,
    "features": features.DEFAULTS,
    "operations": operations.DEFAULTS,
    "overload": overload.DEFAULTS,
    "first-minute": first_minute.DEFAULTS,
}
BASELINE_MODES = ("builds", "members", "first-minute", "ycsb", "features", "operations", "overload")
FEATURE_OPTIONS = ("interfaces", "sizes", "counts", "items", "nodes", "round_ms", "warmup_ms")
QUICK = {
    "starts": 1,
    "settle": 1,
    "seconds": 2,
    "warmup": 1,
    "rounds": 1,
    "growth_keys": [20_000, 100_000],
    "data_mib": 50,
}


def names(text, known=SUBJECTS):
    found = text.split(",")
    unknown = [name for name in found if name not in known]
    if unknown:
        raise argparse.ArgumentTypeError(f"unknown: {', '.join(unknown)}; there are {', '.join(known)}")
    return found


def ops(text: str) -> list[str]:
    return list(dict.fromkeys(names(text, builds.ALL_OPS)))


def percents(text: str) -> list[int]:
    numbers = positives(text)
    if max(numbers) > 100:
        raise argparse.ArgumentTypeError(f"at most 100, found {max(numbers)}")
    # The highest rate is always measured, because the others are shares of it.
    return [number for number in numbers if number < 100]


def check_rows(root, options):
    by_mode = {"operations": list(operations.ROWS), "overload": list(overload.CELLS), "features": [features_rows.MAIN, *features_rows.FEATURES]}
    rows = by_mode.get(options.mode, [row.name for row in ycsb_rows.ROWS])
    unknown = [pattern for pattern in options.only if not fnmatch.filter(rows, pattern)]
    if unknown:
        root.error(f"no row matches {', '.join(unknown)}; there are {', '.join(rows)}")


def check_operations(root, options):
    if options.mode != "operations":
        if options.application or options.keep:
            root.error(f"only operations takes --application and --keep, found {options.mode}")
    elif not set(options.subjects) <= set(operations.SUBJECTS):
        root.error(f"operations measures {' and '.join(operations.SUBJECTS)}, found {', '.join(options.subjects)}")
    elif len(options.baseline or []) > 1:
        root.error(f"operations takes one --baseline, found {len(options.baseline)}")
    elif options.data_mib < operations.LEAST_MIB:
        root.error(f"operations needs a --data-mib of at least {operations.LEAST_MIB}, found {options.data_mib}")


def check_features(root, options, flags):
    def given(names):
        return ", ".join(f"--{name.replace('_', '-')}" for name in names if flags[name] is not None)

    if options.mode != "features":
        if misplaced := given(FEATURE_OPTIONS):
            root.error(f"only features takes {misplaced}, found {options.mode}")
    elif misplaced := given(("seconds", "warmup", "settle", "subjects", "keys", "value_bytes")):
        root.error(f"features does not take {misplaced}, but --round-ms, --warmup-ms, --nodes, --counts and --sizes")
    elif options.only == [features_rows.MAIN] and (fixed := given(("sizes", "counts", "items", "nodes"))):
        root.error(f"the main table has its own {fixed}: name the rows by --only")
    elif not features_rows.chosen(options):
        root.error(f"no row of {', '.join(options.only)} is measured through {', '.join(options.interfaces)}")


def check_overload(root, options, flags):
    if options.mode != "overload":
        if misplaced := [f"--{name.replace('_', '-')}" for name in (*overload.OPTIONS, "installed_etcd") if flags[name]]:
            root.error(f"only overload takes {', '.join(misplaced)}, found {options.mode}")
    elif options.cpu_percent > 99:
        root.error(f"--cpu-percent is at most 99, found {options.cpu_percent}")
    elif not overload.chosen(options, is_etcd=False) and not overload.chosen(options, is_etcd=True):
        root.error("no cell is left: overload measures kvorum-3, and etcd-3 in java-* and many-*; change --subjects or --only")
    elif options.installed_etcd and not shutil.which("etcd"):
        root.error("there is no etcd on the PATH: install one, or leave out --installed-etcd")


def check_baselines(root, options):
    bare = [jar for jar in options.baseline or [] if not (features.checkout_of(jar) / "src/clients").is_dir()]
    if bare and options.mode in ("features", "overload"):
        root.error(f"{options.mode} needs the clients of a baseline, but {bare[0]} is not in the target folder of a checkout")


def jar_file(text):
    """A checkout stands for the jar that was built in it."""
    path = Path(text, "target/kvorum.jar") if Path(text).is_dir() else Path(text)
    if not path.is_file():
        raise argparse.ArgumentTypeError(f"there is no {path}")
    return path.resolve()


def jar_files(text):
    return [jar_file(part) for part in text.split(",")]


def positive(text):
    number = int(text)
    if number < 1:
        raise argparse.ArgumentTypeError(f"at least 1, found {number}")
    return number


def positives(text):
    return [positive(part) for part in text.split(",")]


def parser():
    root = argparse.ArgumentParser(
        usage="loadtest/compare/run [MODE] [OPTIONS]",
        description="Measures Kvorum beside other stores, one after the other, on this machine's loopback.",
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="modes:\n"
        + "\n".join(f"  {name:14}{module.__doc__.splitlines()[0]}" for name, module in MODES.items())
        + f"\n  {'all':14}All of them but {', '.join(BY_NAME_ONLY)}."
        + f"\n\nsubjects: {', '.join(SUBJECTS)}\n\n"
        + textwrap.fill(f"rows of ycsb: {', '.join(row.name for row in ycsb_rows.ROWS)}", 120, break_on_hyphens=False)
        + "\n\n"
        + textwrap.fill(f"rows of features: {', '.join([features_rows.MAIN, *features_rows.FEATURES])}", 120, break_on_hyphens=False)
        + f"\n\nrows of operations: {', '.join(operations.ROWS)}\n\n"
        + textwrap.fill(f"rows of overload: {', '.join(overload.CELLS)}", 120, break_on_hyphens=False)
        + "\n\nEvery option may also come from the environment: --value-bytes is COMPARE_VALUE_BYTES.",
    )
    add = root.add_argument
    add("mode", nargs="?", choices=[*MODES, "all"], default="compare", help="what to measure (default: compare)")
    add("--quick", action="store_true", help="a few seconds a cell: shows that all works, not how fast it is")
    add("--subjects", type=names, metavar="A,B", help="what compare, ycsb, stall, first-minute, operations and overload measure (default: all they can; ycsb: kvorum-3,etcd-3; operations: kvorum-disk-3)")
    add("--connections", type=positives, metavar="N,N", help="of compare and turns (default: 1,64,256)")
    add("--seconds", type=positive, metavar="N", help="of one round of a cell (default: 10; ycsb: 3), of a run of endurance (default: 300), or of an overload (default: 20)")
    add("--settle", type=positive, metavar="N", help="seconds of PUT, then of GET, before what is measured, three times as many with three nodes; ycsb: the longest warm-up of a row (default: 30); overload: the whole warm-up (default: 40)")
    add("--warmup", type=positive, metavar="N", help="seconds before the rounds of a cell (default: 3; ycsb: 1; overload: 2)")
    add("--rounds", type=positive, metavar="N", help="of a cell; the median speaks for it (default: 3; features: 5)")
    add("--starts", type=positive, metavar="N", help="of turns, builds and security: no JVM compiles as the one before (default: 1)")
    add("--keys", type=positive, metavar="N", help="how many there are (default: 100000; ycsb: 10000; overload: 20000; endurance: no long-lived ones)")
    add("--value-bytes", type=positive, metavar="N", help="of each value (default: 100)")
    add("--growth-keys", type=positives, metavar="N,N", help="the sizes of the node in growth (default: 1000000,5000000)")
    add("--memory-mib", type=positive, metavar="N", help="the limit of a node in memory, disk, operations and engines (default: 1024), and endurance (default: 512)")
    add("--percents", type=percents, metavar="N,N", help="of endurance: the shares of the highest rate that it runs after that rate (default: 50)")
    add("--highest-rate", type=positive, metavar="N", help="of endurance: takes N new keys a second as the highest rate, instead of measuring it")
    add("--kill", action="store_true", help="of endurance: kills node3 before each run below the highest rate, and lets it return under load")
    add("--engines", type=lambda text: names(text, engines.ENGINES), metavar="A,B", help="of endurance (default: disk,memory) and features (default: memory)")
    add("--data-mib", type=positive, metavar="N", help="of the values in disk (default: 10240) and operations (default: 1024)")
    add("--application", action="store_true", help="of operations: counts the failed calls of a light application beside them")
    add("--keep", type=Path, metavar="DIR", help="of operations: keeps the loaded data directories there, and starts later runs from them")
    add("--baseline", type=jar_files, metavar="JAR,JAR", help="other builds of Kvorum or their checkouts, for builds and members (default: the same jar), and first-minute, ycsb, features, operations and overload")
    add("--ops", type=ops, metavar="A,B", help=f"of builds and members: any of {','.join(builds.ALL_OPS)} (default: PUT,GET)")
    add("--only", type=lambda text: text.split(","), metavar="A,B", help="rows of ycsb, features, operations or overload, in which * matches any text (default: all; features: main)")
    add("--interfaces", type=lambda text: names(text, features_rows.INTERFACES), metavar="A,B", help=f"of features: any of {','.join(features_rows.INTERFACES)} (default: all)")
    add("--sizes", type=positives, metavar="N,N", help="of features: bytes of a value (default: 100,100000)")
    add("--counts", type=positives, metavar="N,N", help="of features: keys under a prefix (default: 10000)")
    add("--items", type=positives, metavar="N,N", help="of features: items of a batch (default: 1000)")
    add("--nodes", type=int, choices=(1, 3), help="of features (default: 1)")
    add("--round-ms", type=positive, metavar="N", help="of features: one store's turn in a row, which has at least one call (default: 150)")
    add("--warmup-ms", type=positive, metavar="N", help="of features: one store's warm-up for each row (default: 1500)")
    add("--cpu-percent", type=positive, metavar="N", help="of overload: the share of a processor that each node gets (default: 12)")
    add("--capacity-seconds", type=positive, metavar="N", help="of overload: how long the capacity is measured (default: 6)")
    add("--recovery-seconds", type=positive, metavar="N", help="of overload: the longest wait for a recovery (default: 13)")
    add("--installed-etcd", action="store_true", help="of overload: measures the etcd on the PATH instead of building one")
    add("--round-trip-ms", type=positive, metavar="N", help="delays all packets, also those of clients, as between zones; needs root (default: plain loopback)")
    add("--fsync-ms", type=positive, metavar="N", help="adds this to every fsync, as on a cloud volume, and refuses io_uring; needs root (default: the disk as it is)")
    add("--profile", action="store_true", help="of ycsb: flight recordings of node1 and of the client for each row, in DIR/profiles of --out")
    add("--node-flags", type=shlex.split, metavar="TEXT", help="of ycsb and first-minute: further JVM flags of Kvorum's nodes, but not of a baseline's")
    add("--java-opts", type=shlex.split, metavar="TEXT", help="of each JVM (default: -Xmx1g; ycsb: -Xmx2g; growth and features: -Xmx4g; memory: none)")
    add("--out", type=Path, metavar="DIR", help="for the results (default: target/compare)")
    add("--data", type=Path, metavar="DIR", help="for the stores' files, which are removed (default: DIR of --out)")
    # What the shell script found or built.
    add("--jar", type=Path, help=argparse.SUPPRESS)
    add("--classes", type=Path, help=argparse.SUPPRESS)
    add("--archive", type=Path, help=argparse.SUPPRESS)
    add("--etcd", type=Path, help=argparse.SUPPRESS)
    add("--cassandra", type=Path, help=argparse.SUPPRESS)
    add("--ycsb", type=Path, help=argparse.SUPPRESS)
    add("--features", type=Path, help=argparse.SUPPRESS)
    add("--print-needs", action="store_true", help=argparse.SUPPRESS)
    return root


DEFAULTS = {
    "subjects": SUBJECTS,
    "connections": [1, 64, 256],
    "seconds": 10,
    "settle": 30,
    "warmup": 3,
    "rounds": 3,
    "starts": 1,
    "keys": 100_000,
    "value_bytes": 100,
    "growth_keys": [1_000_000, 5_000_000],
    "memory_mib": 1024,
    "percents": [50],
    "highest_rate": None,
    "engines": list(engines.ENGINES),
    "data_mib": 10_240,
    "baseline": None,
    "ops": list(builds.OPS),
    "only": ["*"],
    "round_trip_ms": None,
    "fsync_ms": None,
    "node_flags": [],
    "java_opts": None,
    "out": ROOT / "target" / "compare",
    "data": None,
    "keep": None,
    **dict.fromkeys(FEATURE_OPTIONS),
    **dict.fromkeys(overload.OPTIONS),
}


def options_of(arguments):
    """Flag over environment over --quick over default. Those of ycsb come before the general ones."""
    root = parser()
    flags = vars(root.parse_args(arguments))
    environment = []
    for name in DEFAULTS:
        text = os.environ.get(f"COMPARE_{name.upper()}")
        if text:
            environment += [f"--{name.replace('_', '-')}={text}"]
    from_environment = vars(root.parse_args(environment))
    quick, defaults = ({**QUICK, **ycsb.QUICK}, {**DEFAULTS, **ycsb.DEFAULTS}) if flags["mode"] == "ycsb" else (QUICK, DEFAULTS)
    if flags["mode"] in ("features", "overload"):
        quick = {**QUICK, **MODES[flags["mode"]].QUICK}
    of_mode = MODE_DEFAULTS.get(flags["mode"], {})
    layers = (flags, from_environment, quick if flags["quick"] else {}, of_mode, defaults)
    merged = {name: next((layer[name] for layer in layers if layer.get(name) is not None), None) for name in DEFAULTS}
    options = types.SimpleNamespace(**{**flags, **merged})
    options.out = options.out.resolve()
    options.data = (options.data or options.out).resolve()
    if options.jar is not None:
        # The stores run in directories of their own.
        options.jar = options.jar.resolve()
    if options.baseline is not None and options.mode not in BASELINE_MODES:
        root.error(f"only {', '.join(BASELINE_MODES)} measure beside a --baseline, found {options.mode}")
    if options.kill and options.mode not in ("endurance", "all"):
        root.error(f"only endurance takes --kill, found {options.mode}")
    if options.profile and options.mode not in ("ycsb", "all"):
        root.error(f"only ycsb takes --profile, found {options.mode}")
    if options.node_flags and options.mode not in ("ycsb", "first-minute", "all"):
        root.error(f"only ycsb and first-minute take --node-flags, found {options.mode}")
    if flags["only"] and options.mode not in ("ycsb", "features", "operations", "overload", "all"):
        root.error(f"only ycsb, features, operations and overload take --only, found {options.mode}")
    if options.round_trip_ms and (lacking := network.lacks()):
        root.error(f"--round-trip-ms needs {lacking}")
    if options.fsync_ms and (lacking := slow_fsync.lacks()):
        root.error(f"--fsync-ms needs {lacking}")
    check_rows(root, options)
    check_operations(root, options)
    check_features(root, options, flags)
    check_overload(root, options, flags)
    check_baselines(root, options)
    if options.mode == "turns" and not {kind.name for kind in turns.PAIR} <= set(options.subjects):
        root.error("turns measures kvorum-1 beside redis: name both among the --subjects, or compare with etcd by ycsb")
    kinds = {"compare": ALL.values(), "stall": stall.SUBJECTS, "ycsb": ycsb.SUBJECTS, "first-minute": ycsb.SUBJECTS}.get(options.mode, ())
    measurable = [kind.name for kind in kinds]
    if measurable and not set(measurable) & set(options.subjects):
        root.error(f"{options.mode} measures {', '.join(measurable)}: name one of them among the --subjects")
    if options.mode == "security" and not {"kvorum-1", "kvorum-3"} & set(options.subjects):
        root.error(f"{options.mode} measures Kvorum: name kvorum-1 or kvorum-3 among the --subjects")
    return options


def needs(options):
    """What the shell script has to build besides Kvorum."""
    if options.mode == "features":
        return ["features", *(["etcd", "etcdctl"] if any(row.is_beside_etcd() for row in features_rows.chosen(options)) else [])]
    if options.mode == "overload":
        return overload.needs(options)
    chosen = any(name.startswith("etcd") for name in options.subjects)
    asked = chosen and options.mode in ("compare", "ycsb", "first-minute", "stall")
    etcd = ["etcd"] if asked or options.mode == "all" else []
    libraries = ["ycsb"] if options.mode in ("ycsb", "first-minute", "all") else []
    archive = [] if options.mode == "operations" else ["archive"]
    return archive + etcd + libraries + (["cassandra"] if "cassandra-3" in options.subjects and options.mode in ("stall", "operations", "all") else [])


class Context:
    """What a mode has at hand."""

    def __init__(self, options, stage, results):
        self.options = options
        self.stage = stage
        self.results = results

    @contextlib.contextmanager
    def started(self, kind, java_opts=("-Xmx1g",), **attributes):
        """A subject that runs for the length of a block."""
        options = types.SimpleNamespace(**vars(self.options))
        options.java_opts = self.options.java_opts or list(java_opts)
        subject = kind(self.stage, options)
        vars(subject).update(attributes)
        try:
            progress(f"starting {subject.name}")
            subject.start()
            self.results.run["versions"][subject.name] = subject.version()
            yield subject
            self.expect_alive(subject)
        except (Failure, OSError, http.client.HTTPException, subprocess.SubprocessError) as cause:
            # A store that died explains better what went wrong than whoever noticed.
            self.expect_alive(subject)
            raise cause if isinstance(cause, Failure) else Failure(f"{subject.name}: {cause}") from cause
        finally:
            self.stage.clear()

    @contextlib.contextmanager
    def started_together(self, kinds, **how):
        """Several subjects at once; they must not share the names of their directories."""
        with self.started(kinds[0], **how) as first:
            subjects = [first]
            for kind in kinds[1:]:
                progress(f"starting {kind.name}")
                subjects.append(kind(self.stage, first.options))
                subjects[-1].start()
                self.results.run["versions"][kind.name] = subjects[-1].version()
            yield subjects
            for subject in subjects[1:]:
                self.expect_alive(subject)

    @staticmethod
    def expect_alive(subject):
        for server in subject.servers:
            if not server.running():
                status = server.process.returncode
                log = server.end_of_log()
                raise Failure(f"{subject.name}: {server.name} ended with status {status}; its last lines:\n{log}")

    def save(self, result):
        self.results.run["result"] = result
        self.results.save()


def told(options):
    """The options as they go into the results."""
    hidden = ("print_needs", "classes", "archive", "baseline", "etcd", "cassandra", "ycsb", "features", "mode")
    return {
        name: value if isinstance(value, (int, float, str, list)) or value is None else str(value)
        for name, value in vars(options).items()
        if name not in hidden
    }


def run(options):
    stage = Stage(options.data)
    try:
        options.measured_fsync_ms = percentile(fdatasync_millis(stage.root, seconds=0.5, in_place=True), 50)
        print(f"The measured fsync takes {options.measured_fsync_ms:.2f} ms.", flush=True)
        for mode in [mode for mode in MODES if mode not in BY_NAME_ONLY] if options.mode == "all" else [options.mode]:
            started = {"mode": mode, "machine": describe(stage.root), "options": told(options), "versions": {}}
            context = Context(options, stage, Results(options.out, started))
            MODES[mode].run(context)
        print(f"\nAll figures are in {context.results.path}")
    finally:
        stage.close()


def interrupted(number, _):
    # Once is enough: the end must not be cut short by a second one.
    for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, signal.SIG_IGN)
    raise SystemExit(128 + number)


def main():
    if any(flag in sys.argv[1:] for flag in ("-h", "--help")) and "--print-needs" in sys.argv:
        print("help")
        return
    options = options_of(sys.argv[1:])
    if options.print_needs:
        print(*needs(options), sep="\n")
        return
    for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, interrupted)
    try:
        with contextlib.ExitStack() as stack:
            if options.round_trip_ms:
                options.measured_round_trip_ms = stack.enter_context(network.delayed(options.round_trip_ms))
                print(f"The measured round trip is {options.measured_round_trip_ms:.1f} ms.", flush=True)
            if options.fsync_ms:
                stack.enter_context(slow_fsync.delayed(options.fsync_ms))
            run(options)
    except Failure as failure:
        sys.exit(f"compare: {failure}")


if __name__ == "__main__":
    main()
