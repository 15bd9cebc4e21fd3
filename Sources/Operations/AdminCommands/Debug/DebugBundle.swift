import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Syscalls
import UserInput

/// `strom debug bundle`.
struct DebugBundle: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "bundle",
        abstract: "Write one archive with the state of all nodes, for a bug report.",
        discussion: """
            The archive has the status of the cluster, its topics, and the settings, metrics
            and last log lines of each node. It has no secrets and no records, but it does
            have the names of hosts, topics, groups and users. What a node does not tell is
            listed as missing, and the rest is written all the same.

            With ACLs, the user needs DESCRIBE and DESCRIBE_CONFIGS on the cluster.

            EXAMPLES
              strom debug bundle
              strom debug bundle --output report.tar.gz
              kubectl exec strom-0 -- strom debug bundle --output - > report.tar.gz
            """)

    @Option(
        name: .shortAndLong,
        help: ArgumentHelp(
            "The new file, a directory for it, or - for standard output. (default: strom-bundle-TIME.tar.gz)",
            valueName: "file"),
        completion: .file())
    var output: String?

    @Option(
        help: ArgumentHelp(
            "A client's properties file for the listener of separate controllers. (default: --command-config)",
            valueName: "file"))
    var controllerConfig: FilePath?

    @OptionGroup var options: ClientOptions

    /// The timeout of each request without `--timeout`; it is short because many requests to a broken cluster fail.
    private static let usualTimeoutMs: Int64 = 10_000

    func validate() throws {
        if output == "" { throw ValidationError("--output is empty.") }
        if output?.lowercased().hasSuffix(".zip") == true {
            throw ValidationError("The archive is a .tar.gz, not a .zip.")
        }
        if output == "-", options.json || Output.isTerminal {
            throw ValidationError("--output - needs a pipe or a file, and excludes --json.")
        }
    }

    func run() throws {
        let now: Timestamp = .now()
        let time: String = now.formatted(as: "%Y%m%dT%H%M%S")
        let name: String = "strom-bundle-\(time)Z"
        let path: String? = try self.path(of: "\(name).tar.gz")
        let contents: BundleContents = try collect()
        var archive = TarArchive(folder: name, modified: now)
        archive.add("summary.txt", Array(contents.summary(at: now).utf8))
        for file in contents.files { archive.add(file.name, file.bytes) }
        try write(archive.compressed(), to: path)
        try report(contents, in: path)
    }

    /// Where the archive goes; nil for standard output.
    private func path(of name: String) throws(Failure) -> String? {
        guard output != "-" else { return nil }
        var path: String = output ?? name
        if path.hasSuffix("/") {
            path += name
        } else if (try? FileSystem.isDirectory(path)) == true {
            path += "/\(name)"
        }
        guard !FileSystem.exists(path) else {
            throw Failure("\(path) exists already", advice: "Name a new file with --output.")
        }
        guard FileSystem.isWritable(FileSystem.parent(of: path)) else {
            throw Failure(
                "cannot write \(path): its directory is missing or not writable",
                advice: "Name another file with --output, or - for standard output.")
        }
        return path
    }

    private func collect() throws -> BundleContents {
        let limitMs: Int64 = options.givenTimeout?.milliseconds ?? Self.usualTimeoutMs
        let client: KafkaClient = try options.client(maxTimeoutMs: limitMs)
        let controllers: KafkaClient? = try controllerConfig.map {
            try options.client(maxTimeoutMs: limitMs, with: ClientProperties(file: $0, given: []))
        }
        // An archive without any node would only hide a wrong address or login.
        let first: BootstrapAddress = try client.connection().address
        let inspector = ClusterInspector(
            by: client, leader: try options.client(maxTimeoutMs: ClusterInspector.maxElectionWaitMs)
        )
        var collector = BundleCollector(client: client, controllers: controllers ?? client)
        return collector.collect(inspector, startingAt: first)
    }

    private func write(_ bytes: [UInt8], to path: String?) throws {
        guard let path else {
            var stream = ByteOutput()
            try stream.add(bytes)
            return try stream.flush()
        }
        do throws(Errno) {
            try FileSystem.writeSecret(path, bytes)
        } catch {
            try? FileSystem.remove("\(path).tmp")
            throw Failure("cannot write \(path): \(error)")
        }
    }

    private func report(_ contents: BundleContents, in path: String?) throws {
        for line in contents.missing { Notice.print("missing: \(line)") }
        guard let path else { return }
        guard options.json else {
            return try Output.print(["\(path): \(Count.of(contents.nodes.count, "node"))"])
        }
        let members: [(String, JSON)] = [
            ("file", .string(path)), ("nodes", JSON(ids: contents.nodes.keys.sorted())),
            ("missing", JSON(names: contents.missing)),
        ]
        try Output.print(JSON.object(members))
    }
}
