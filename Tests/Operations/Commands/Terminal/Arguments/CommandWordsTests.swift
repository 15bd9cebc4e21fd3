import Encoding
import Syscalls
import Testing

@testable import Commands

struct CommandWordsTests {
    private let commands = CommandWords(root: Root.self)

    @Test(arguments: [
        ("topics", "topic"), ("topic ls", "topic list"), ("topics rm x", "topic delete x"),
        ("version", "--version"), ("help topics", "help topic"),
        ("lake delete t", "lake delete t"),
        ("lake rm t", "lake delete t"), ("help lake delete", "help lake delete"),
        ("create topic x", "topic create x"),
        ("list topics", "topic list"), ("get topics", "topic list"),
        ("get topic x", "topic describe x"),
        ("topic --create --topic x", "topic create --topic x"),
        ("kafka-topics.sh --bootstrap-server b --list", "topic list --bootstrap-server b"),
        ("kafka-consumer-groups --describe --group g", "group describe --group g"),
        ("group --delete-offsets --group g", "group offsets --delete --group g"),
        ("consumer-groups --reset-offsets --group g", "group reset --group g"),
        ("configs --alter --topic t", "config set --topic t"),
        ("kafka-features.sh upgrade", "cluster upgrade"), ("features describe", "cluster features"),
        ("metadata-quorum describe --status", "cluster quorum --status"),
        ("kafka-metadata-quorum -b b add-controller", "cluster add-voter -b b"),
        ("kafka-topics -bootstrap-server b -list", "topic list --bootstrap-server b"),
        ("kafka-get-offsets -topic t --time -1h", "topic offsets --topic t --time -1h"),
        ("kafka-transactions list", "txn list"),
        ("kafka-transactions.sh --bootstrap-server b list", "txn list --bootstrap-server b"),
        (
            "kafka-features.sh --bootstrap-server=b upgrade --metadata 4.0",
            "cluster upgrade --bootstrap-server=b --metadata 4.0"
        ),
        ("-b b --json topic --timeout 5 list x", "topic list -b b --json --timeout 5 x"),
        ("kafka-consumer-groups.sh --list --timeout 5000", "group list --timeout 5000ms"),
        ("console-consumer --topic t", "consume --topic t"),
        (
            "kafka-console-consumer.sh --topic t --from-beginning",
            "consume --from end --follow --isolation-level=read_uncommitted --topic t --from-beginning"
        ),
        ("get-offsets --topic t", "topic offsets --topic t"), ("topic consume t", "consume t"),
        ("kafka-reassign-partitions.sh --list", "topic reassign-partitions --list"),
        (
            "reassign-partitions --execute --reassignment-json-file f",
            "topic reassign-partitions --execute --reassignment-json-file f"
        ),
        (
            "topic reassign --verify --from-file f",
            "topic reassign-partitions --verify --from-file f"
        ),
        ("reassign-partitions --list --json", "topic reassign --list --json"),
        ("reassign-partitions orders --cancel", "topic reassign orders --cancel"),
        ("kafka-server-start.sh s.properties", "serve --config s.properties"),
    ])
    func `other names lead to the same command`(typed: String, meant: String) {
        #expect(commands.translated(words(typed)) == words(meant))
    }

    @Test(arguments: [
        "topic create ls", "produce perf", "consume topics", "produce version", "topic list topics",
        "config set --topic t a=b", "group describe ls", "nonsense", "--help", "",
    ])
    func `our own names and the names of topics stay`(typed: String) {
        #expect(commands.translated(words(typed)) == words(typed))
    }

    @Test func `an unknown command is named, with the one that was perhaps meant`() {
        for typed in ["topc list", "topic creat x", "nonsense"] {
            let error = #expect(throws: Failure.self) { try commands.check(words(typed)) }
            #expect(error?.exitCode == ExitStatus.usage)
            #expect(typed == "nonsense" || error?.advice?.hasPrefix("Did you mean") == true)
        }
    }

    private func words(_ text: String) -> [String] {
        text.split(separator: " ").map(String.init)
    }
}
