internal import ArgumentParser
import ClusterBroker
import ClusterMetadata
import Commands
import Configuration
import Diskless
import LogEngine
import ObjectStorage
import Server
import Syscalls
import Tiering

/// `strom cluster restore`.
struct ClusterRestore: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Create a new cluster from the object store of one whose disks are lost.",
        discussion: """
            The command fills an empty data directory with the topics, settings, ACLs,
            quotas and group offsets of the lost cluster. Tiered records stay in the object
            store, and the new cluster reads them there. Diskless topics also get the
            records of their write-ahead logs, whose open transactions are aborted. Other
            records are lost, and the command lists their offsets. Users and tokens are not
            restored. A retention that came from the old brokers' settings is set on each
            topic.

            Share groups begin at their oldest unfinished record.

            Schemas return as they were at the last catalog. The ids of new ones begin at
            least a million higher, so that no id of a lost schema is given again.

            It changes no object of the old cluster, so you can try it while that one runs.
            It reads segments only to complete the new partitions of a rescaling;
            `strom tier verify` checks them all.

            EXAMPLES
              strom cluster restore --from s3://my-bucket/strom --dry-run
              strom cluster restore --from s3://my-bucket/strom --data-dir /var/lib/strom
            """)

    @Option(
        help: ArgumentHelp(
            "s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or file:///FOLDER. (default: strom.tier)",
            valueName: "url"))
    var from: String?

    @Option(
        help: ArgumentHelp(
            "The data directory of the first new broker. (default: log.dirs)", valueName: "path"),
        completion: .directory)
    var dataDir: String?

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: MetadataBackupOptions

    func run() throws {
        let store = try options.store.open(from, named: "--from")
        var cluster = try options.cluster(in: store)
        var damaged = cluster.damagedPages
        do throws(ObjectStoreError) {
            damaged += try cluster.replaceLostManifests().map { "the manifest of \($0)" }
            try cluster.readWals(in: store)
            damaged += cluster.wals.damaged
        } catch {
            throw Failure(to: "read the manifests and write-ahead logs", error)
        }
        let new = dryRun.isOn ? nil : try restore(cluster, from: store, damaged: &damaged)
        let report = RestoreReport(cluster: cluster, damaged: damaged, store: from, new: new)
        try options.json ? Output.print(report.json) : Output.print(report.lines)
    }

    private func restore(
        _ cluster: StoredCluster, from store: any ObjectStore, damaged: inout [String]
    ) throws -> RestoreReport.NewCluster {
        var serve = ServeOptions()
        serve.dataDirectory = dataDir
        serve.configFile = options.store.config
        // The configuration file may be that of an old node, whose `strom.join` names the lost cluster.
        serve.overrides = options.store.overrides + [KeyValue(key: "strom.join", value: "")]
        if let from { serve.overrides.append(KeyValue(key: "strom.tier", value: from)) }
        let path = FileSystem.absolutePath(try Startup.dataDirectory(serve.sources))
        for name in try Startup.dataDirectories(serve.sources)
        where NodeIdentity.properties(in: name) != nil {
            throw Failure(
                "the data directory \(FileSystem.absolutePath(name)) belongs to a cluster",
                advice: "Name an empty directory with --data-dir.")
        }
        let broker = try StoppedBroker(
            serve,
            advice: "Restore one broker without controller.quorum.*, and have the others join it.")
        guard broker.startup.configuration.roles.isBroker else {
            throw Failure("the first node must be a broker", advice: "Remove process.roles.")
        }
        let given = broker.startup.configuration.layers.given
        var id = ""
        var aborted: [TopicPartition] = []
        try broker.run(
            with: store, isDiskless: cluster.hadDisklessOffsets,
            failure: "is incomplete; empty it before you try again"
        ) { broker throws(ClusterError) in
            id = broker.clusterID
            let result = try ClusterRestorer(on: broker).restore(cluster, now: .now())
            aborted = result.aborted
            damaged += result.damaged
            try broker.service(DisklessService.self)?.uploadCaches(of: broker.core)
            return result.offset
        }
        return RestoreReport.NewCluster(id: id, directory: path, settings: given, aborted: aborted)
    }
}
