/// Why a partition has no leader, and what an operator can do about it.
package enum ElectionWait: Hashable, Sendable {
    /// A candidate could lead; the others have a few seconds to report their logs.
    case answers(of: [Int32])
    /// The candidates that run may have lost their page cache, so all logs are compared.
    case allCandidates(absent: [Int32])
    /// No replica with all committed records runs and works.
    case candidate(absent: [Int32], broken: [Int32])
    /// None of the brokers with a replica runs, so not even an unclean election finds a log.
    case anyReplica(on: [Int32])
    /// The followers have committed records that the leader lacked.
    case operatorsChoice(leader: Int32, followers: [Int32])

    /// A sentence about the partitions that wait.
    package var problem: String {
        switch self {
        case .answers(let absent):
            return "no leader: the election waits a few seconds for the log of \(Self.name(absent))"
        case .allCandidates(let absent):
            return "no leader: the election waits for \(Self.name(absent)), because the replicas "
                + "that run do not wait for disks, and may have lost records when they crashed"
        case .candidate([], []):
            return "no leader: each replica that had all committed records has lost its data "
                + "directory, or was restored from a backup"
        case .candidate(let absent, let broken):
            let reasons =
                (absent.isEmpty ? [] : ["\(Self.name(absent)) (not running)"])
                + (broken.isEmpty ? [] : ["\(Self.name(broken)) (log damaged or disk missing)"])
            return "no leader: the election waits for a replica with all committed records: "
                + reasons.joined(separator: ", or ")
        case .anyReplica(let absent):
            return "no leader: there is no replica except on \(Self.name(absent)) (not running)"
        case .operatorsChoice(let leader, let followers):
            let holder = followers.isEmpty ? "another replica" : Self.name(followers)
            return "no leader: broker \(leader) led without committed records that are on "
                + "\(holder), where their removal was refused"
        }
    }

    /// What to do; `partitions` are arguments of `strom topic elect`.
    package func advice(for partitions: String) -> String {
        let elect = "`strom topic elect \(partitions) --unclean`"
        switch self {
        case .answers: return "Nothing is to be done."
        case .candidate([], _):
            return "Start the broker with its intact data directory. If that cannot be done, "
                + "\(elect) lets the best remaining log lead, and may lose records."
        case .allCandidates(let absent), .candidate(let absent, _):
            return "Start \(Self.name(absent)). If that cannot be done, \(elect) lets the best "
                + "remaining log lead, and may lose records."
        case .anyReplica(let absent):
            return "Start \(Self.name(absent)). No other broker has the records."
        case .operatorsChoice(let leader, _):
            return "To keep the records, stop broker \(leader), run `strom storage renew` with "
                + "its settings, and start it again. To give them up, run \(elect)."
        }
    }

    private static func name(_ brokers: [Int32]) -> String {
        (brokers.count == 1 ? "broker " : "brokers ")
            + brokers.map { "\($0)" }.joined(separator: ", ")
    }
}
