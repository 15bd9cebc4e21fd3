import QuorumSimulation
import Raft
import Testing

@testable import Transcripts

/// Transcripts of whole quorums, one for each rule of the protocol.
@Suite struct RaftNodeTests {
    @Test(arguments: [
        "single-voter", "election", "pre-vote", "fetch", "diverging-log", "snapshot",
        "check-quorum", "handover", "leader-killed", "add-voter", "remove-voter", "auto-join",
        "upgrade", "lost-disk",
    ])
    func `The messages match the transcript`(name: String) throws {
        var session = Session()
        try Transcript(name: name).run { session.run($0) }
    }
}

/// Runs the commands of a transcript.
private struct Session {
    private var quorum = ManualQuorum(voters: 1)

    /// Returns the messages that the command has caused.
    ///
    /// `quietly` omits them.
    mutating func run(_ command: [Substring]) -> String {
        let isQuiet = command[0] == "quietly"
        let words = command.dropFirst(isQuiet ? 1 : 0)
        do {
            let result = try perform(words[words.startIndex], Arguments(words.dropFirst()))
            let lines = (isQuiet ? [] : quorum.takeLines()) + result
            _ = quorum.takeLines()
            return lines.isEmpty ? "." : lines.joined(separator: "\n")
        } catch {
            return "\(error)"
        }
    }

    private mutating func perform(_ verb: Substring, _ arguments: Arguments) throws -> [String] {
        let node = arguments.numbers.first ?? 0
        switch verb {
        case "quorum": try createQuorum(arguments)
        case "start": for node in arguments.numbers { try quorum.start(node) }
        case "kill": try quorum.stop(node)
        case "replace-disk":
            try quorum.stop(node, isPowerLoss: true)
            quorum[node].loseDisk()
        case "pass": try quorum.pass(Int64(node))
        case "time-out": try quorum.timeOut(node)
        case "cut": quorum.cut(node, arguments.numbers[1], isOneWay: true)
        case "isolate": quorum.isolate(node)
        case "restore-links": quorum.restoreLinks()
        case "append": if try !quorum.append(at: node) { return ["\(node) does not lead"] }
        case "snapshot": try quorum.takeSnapshot(at: node)
        case "resign":
            let successor = arguments.has("to") ? NodeID(rawValue: arguments["to"]) : nil
            try quorum.step(.resign(to: successor), at: node)
        case "retire": try quorum.step(.retire, at: node)
        case "add":
            let voter = quorum[Int(arguments["voter"])].voter
            try quorum.send(.addVoter(voter.key, voter.endpoints, waitsForCommit: true), to: node)
        case "remove":
            try quorum.send(.removeVoter(quorum[Int(arguments["voter"])].voter.key), to: node)
        case "upgrade": try quorum.send(.upgrade(to: 1), to: node)
        case "show": return quorum.nodes.map { "\($0): \(quorum[$0].node?.text ?? "stopped")" }
        default: return ["unknown command \(verb)"]
        }
        return []
    }

    private mutating func createQuorum(_ arguments: Arguments) throws {
        var settings = RaftSettings()
        settings.autoJoin = arguments.has("auto-join")
        let create = arguments.has("running") ? ManualQuorum.running : ManualQuorum.init
        quorum = try create(
            Int(arguments["voters"]), Int(arguments["observers"]),
            arguments.has("static") ? 0 : 1, settings)
    }
}

/// The arguments of a command: numbers, `key=number` pairs and flags.
private struct Arguments {
    private(set) var numbers: [Int] = []
    private var values: [Substring: Int32] = [:]

    init(_ words: ArraySlice<Substring>) {
        for word in words {
            let parts = word.split(separator: "=", maxSplits: 1)
            if let number = Int(word) {
                numbers.append(number)
            } else {
                values[parts[0]] = parts.count > 1 ? Int32(parts[1]) : 0
            }
        }
    }

    func has(_ flag: Substring) -> Bool { values[flag] != nil }

    subscript(key: Substring) -> Int32 { values[key] ?? 0 }
}
