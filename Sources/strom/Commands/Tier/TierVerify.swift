import AdminCommands
import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import Syscalls
import Tiering

/// `strom tier verify`.
struct TierVerify: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify",
        abstract: "Check that the object store has every tiered record, undamaged.",
        discussion: """
            The command reads the catalog, the manifests and all segments, and compares
            their checksums. It also reads the write-ahead logs of diskless topics, and
            the metadata if the store has it. It needs no broker and changes nothing. It
            ends with 1 if an object is missing or damaged, and names the offsets in that
            object.

            EXAMPLES
              strom tier verify s3://my-bucket/strom
              strom tier verify --config /etc/strom/server.properties --topic orders --quick
            """)

    @Argument(
        help: ArgumentHelp(
            "s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or file:///FOLDER. (default: strom.tier)",
            valueName: "url"))
    var url: String?

    @Option(
        name: [.customShort("t"), .customLong("topic")],
        help: ArgumentHelp(
            "A topic, or some of its partitions. Can be repeated. (default: all topics)",
            valueName: "topic[:n,n]"))
    var topics: [TopicSelection] = []

    @Flag(help: "Read only a small part of each object. That finds missing and short ones.")
    var quick = false

    @OptionGroup var options: MetadataBackupOptions

    /// What was found in a partition.
    private struct Finding {
        let partition: StoredCluster.Partition
        var segments = 0
        var losses: [StoredCluster.Loss] = []

        /// Notes an object that is lost; other errors end the command.
        mutating func note(_ error: ObjectStoreError, _ key: String, _ offsets: Range<Offset>)
            throws
        {
            guard error.isLoss else { throw Failure(to: "read \(key)", error) }
            losses.append(
                .init(key: key, offsets: offsets, state: error == .notFound ? "missing" : "damaged")
            )
        }
    }

    func run() throws {
        let store: any ObjectStore = try options.store.open(url, named: "<url>")
        let (cluster, findings, metadata): (StoredCluster, [Finding], MetadataState)
        do {
            // A running cluster may tier records and delete their WAL between two reads, so a loss is looked for twice.
            var read = try? readWals(in: store)
            if read?.losses.isEmpty == false { read = nil }
            let (found, inWals) = try read ?? readWals(in: store)
            cluster = found
            findings = try chosen(of: found).filter {
                $0.pointer != nil || $0.hasTail || inWals[$0.name] != nil
            }
            .map {
                var finding: Finding = try check($0)
                finding.losses += inWals[$0.name] ?? []
                return finding
            }
            metadata = try MetadataState(of: cluster, in: store)
        } catch let error as ObjectStoreError {
            throw Failure(to: "read the object store", error)
        }
        let others: [String] =
            (cluster.damagedPages + cluster.wals.damaged).map { "\($0) is damaged" }
            + [cluster.wals.missingHome.map { "\($0) is missing" }, metadata.problem].compactMap(
                \.self)
        if options.json {
            try Output.print(json(findings, cluster, metadata))
        } else {
            try Output.print(lines(findings) + others)
        }
        if !metadata.isInStore, cluster.usesWals {
            Notice.print(
                "the store has no metadata of this cluster; with strom.metadata.in.tier=true, that is lost"
            )
        }
        let keys: Set<String> = Set(findings.flatMap(\.losses).map(\.key))
        let count: Int = keys.subtracting(cluster.wals.damaged).count + others.count
        guard count > 0 else { return }
        throw Failure(
            "\(Count.of(count, "object")) cannot be read",
            advice:
                "Put them back from a backup or an older version. Otherwise give up their records: "
                + "with `strom topic delete-records` for a segment, a page or a manifest, and with "
                + "`strom topic elect --unclean` once a write-ahead log leaves a partition without a leader."
        )
    }

    /// Reads the catalog and the write-ahead logs.
    private func readWals(in store: any ObjectStore) throws -> (
        cluster: StoredCluster, losses: [TopicPartition: [StoredCluster.Loss]]
    ) {
        var cluster: StoredCluster = try options.cluster(in: store, internalTopics: true)
        try cluster.readWals(in: store)
        return (
            cluster,
            try cluster.wals.losses(of: chosen(of: cluster), wholly: !quick, in: store)
        )
    }

    private func chosen(of cluster: StoredCluster) throws -> [StoredCluster.Partition] {
        let all: [StoredCluster.Partition] = cluster.partitions
        guard !topics.isEmpty else { return all }
        return try topics.flatMap { selection in
            let found = all.filter { selection.contains($0.name.topic, $0.name.partition.rawValue) }
            guard
                found.contains(where: {
                    $0.pointer != nil || $0.hasTail || $0.hasLostRecords
                })
            else {
                throw Failure("the object store has no such partition of \(selection.topic)")
            }
            return found
        }
    }

    private func check(_ partition: StoredCluster.Partition) throws -> Finding {
        guard let pointer = partition.pointer else { return Finding(partition: partition) }
        let objects = partition.objects
        let folder = partition.objects.folder
        var finding = Finding(partition: partition)
        var segments: [TieredSegment] = []
        let manifest: TierManifest
        do throws(ObjectStoreError) {
            manifest = try objects.manifest(pointer)
        } catch {
            try finding.note(error, folder.key(ofManifest: pointer.manifest), partition.tiered)
            if try objects.isSpent(pointer) { finding.losses = [] }
            return finding
        }
        for page in manifest.pages {
            do throws(ObjectStoreError) {
                segments += try objects.segments(of: page)
            } catch {
                try finding.note(
                    error, folder.key(of: page), page.span.baseOffset..<page.span.endOffset)
            }
        }
        segments += manifest.segments
        finding.segments = segments.count
        for segment in segments {
            do throws(TierFailure) {
                try objects.check(segment, wholly: !quick)
            } catch .store(let error) {
                try finding.note(
                    error, folder.key(of: segment), segment.baseOffset..<segment.endOffset)
            }
        }
        return finding
    }

    private func lines(_ findings: [Finding]) -> [String] {
        var table = Table("TOPIC", "PARTITION", "TIERED", "SEGMENTS", "SIZE", "STATE")
        var losses: [String] = []
        for finding in findings {
            let partition = finding.partition
            let name = finding.partition.name
            table.add(
                name.topic, "\(name.partition)", partition.tiered.text, "\(finding.segments)",
                ByteCount.text(partition.pointer?.byteCount ?? 0),
                finding.losses.isEmpty ? "ok" : "damaged")
            losses += finding.losses.map {
                "\(name), offsets \($0.offsets.text): \($0.key) is \($0.state)"
            }
        }
        return table.lines + losses
    }

    private func json(_ findings: [Finding], _ cluster: StoredCluster, _ metadata: MetadataState)
        -> JSON
    {
        let partitions = findings.map { finding in
            let partition = finding.partition
            let name = finding.partition.name
            let losses = finding.losses.map { loss in
                JSON.object([
                    ("key", .string(loss.key)), ("offsets", loss.offsets.json),
                    ("state", .string(loss.state)),
                ])
            }
            return JSON.object([
                ("topic", .string(name.topic)), ("partition", JSON(name.partition.rawValue)),
                ("tiered", partition.tiered.json), ("segments", JSON(finding.segments)),
                ("bytes", JSON(partition.pointer?.byteCount ?? 0)), ("losses", .array(losses)),
            ])
        }
        return .object([
            ("cluster", .string(cluster.name)), ("partitions", .array(partitions)),
            ("damagedPages", .array(cluster.damagedPages.map(JSON.string))),
            ("damagedWalObjects", .array(cluster.wals.damaged.map(JSON.string))),
            ("missingWalHome", cluster.wals.missingHome.map(JSON.string) ?? .null),
            ("hasMetadata", .bool(metadata.isInStore)),
            ("metadataProblem", metadata.problem.map(JSON.string) ?? .null),
        ])
    }
}
