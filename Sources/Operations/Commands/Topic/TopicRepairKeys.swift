import Administration
internal import ArgumentParser
import Configuration
import Encoding
import KafkaClient
import KeyedTables
import Syscalls

/// `strom topic repair-keys`.
struct TopicRepairKeys: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "repair-keys",
        abstract: "Give each key of a compacted topic one encoding and one partition.",
        discussion: """
            Stop the topic's producers first. A key gets tombstones for its old places,
            and a copy of its newest record in the encoding and the partition that
            producers use now. Consumers get these records too. For a large topic, the
            alert divergedTable may stay for up to an hour afterwards.

            EXAMPLES
              strom topic repair-keys customers --dry-run
              strom topic repair-keys customers
            """)

    @Argument(help: "The topic.")
    var topic: String

    @OptionGroup var dryRun: DryRun

    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    /// Each round removes one old place of each key.
    private static let maxRounds: Int = 100

    func run() throws {
        if !dryRun.isOn { try options.announceCluster() }
        let client: KafkaClient = try options.client()
        let keys: CommandKeyAudit = try CommandKeyAudit(of: topic, by: client, registry, options)
        try check(keys)
        if !dryRun.isOn { try RepairWriter.abortEarlier(of: TopicLeaders(of: topic, by: client)) }
        var first: (keys: DivergedKeys, count: Int)?
        for _ in 0..<Self.maxRounds {
            let keyAudit: KeyAudit = try keys.begin()
            let repair: KeyRepair = try KeyRepair(
                after: keyAudit, keys.configuration, keys.schemas, .temporary())
            try repair.run(isDry: dryRun.isOn)
            let found = first ?? (keyAudit.diverged, repair.keyCount)
            first = found
            guard dryRun.isOn || keyAudit.diverged.isEmpty || repair.keyCount == 0 else { continue }
            if repair.lacksPartitioner {
                Notice.print(
                    "no hash explains the partitions of all keys, so each key stays in that of its newest record; "
                        + "with \(TopicSettings.partitionerName), the repair moves keys to where producers send them"
                )
            }
            try report(found.keys, repaired: found.count)
            return try checkNothingIsLeft(by: repair, after: keyAudit)
        }
        throw Failure(
            "topic \(topic) still has keys in several places", advice: "Repeat the command.")
    }

    private func checkNothingIsLeft(by repair: KeyRepair, after keyAudit: KeyAudit) throws {
        guard repair.skippedCount == 0 else {
            throw Failure(
                "\(Count.of(repair.skippedCount, "key")) cannot be repaired, because Debezium has left a large value out of the newest record",
                advice:
                    "Have Debezium send these rows whole, as an incremental snapshot does, and repeat the command."
            )
        }
        guard dryRun.isOn || keyAudit.diverged.isEmpty else {
            throw Failure(
                keyAudit.diverged.problem(of: topic),
                advice:
                    "Only its lake table has their rows. Write these keys again, and repeat the command."
            )
        }
    }

    private func check(_ keys: CommandKeyAudit) throws {
        guard keys.configuration.isKeyed else {
            throw Failure(
                "topic \(topic) is not compacted and has no upsert table, so none of its records replaces another"
            )
        }
        guard dryRun.isOn || keys.configuration.definition.deletes != .refuse else {
            throw Failure(
                "topic \(topic) has \(TopicSettings.deletesName)=refuse, and a repair writes tombstones",
                advice: "Stop the jobs that rely on it, and remove the setting for the repair.")
        }
        guard dryRun.isOn || !keys.configuration.definition.isMerged else {
            throw Failure(
                "topic \(topic) is a merged table, in which each encoding of a key has a row of its own",
                advice:
                    "Send a tombstone for the wrong encoding to its input, and its changes again in the right one."
            )
        }
    }

    private func report(_ keys: DivergedKeys, repaired count: Int) throws {
        guard !options.json else {
            return try Output.print(
                JSON.object([
                    ("topic", .string(topic)), ("splitKeys", JSON(keys.splitCount)),
                    ("respelledKeys", JSON(keys.reencodedCount)), ("repairedKeys", JSON(count)),
                ]))
        }
        let found: [String] = keys.isEmpty ? [] : [keys.problem(of: topic)]
        try Output.print(
            found + [
                "\(topic): \(Count.of(count, "key")) \(dryRun.isOn ? "to repair" : "repaired")"
            ])
    }
}
