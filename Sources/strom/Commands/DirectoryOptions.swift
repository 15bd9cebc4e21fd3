internal import ArgumentParser
import Commands
import LogEngine
import Server
import Syscalls

/// The options that name the data directories of a stopped node.
struct DirectoryOptions: ParsableArguments {
    @Option(
        name: [.short, .long],
        help: ArgumentHelp("The properties file of the broker.", valueName: "file"),
        completion: .file())
    var config: String?

    @Option(
        help: ArgumentHelp(
            "The data directory of the broker, or several with commas.", valueName: "path"),
        completion: .directory)
    var dataDir: String?

    @Option(
        name: .customLong("default"),
        help: ArgumentHelp("A default of the broker.", valueName: "key=value", visibility: .hidden))
    var defaults: [KeyValue] = []

    /// The directories as options of `strom serve`.
    var serveOptions: ServeOptions {
        var options = ServeOptions()
        options.configFile = config
        options.dataDirectory = dataDir
        options.defaults = defaults
        return options
    }

    /// The absolute paths, each once; the first is the one that should have the metadata log.
    func paths() throws(Failure) -> [String] { try Self.paths(serveOptions) }

    /// Returns the absolute data directories for the options of `strom serve`, without duplicates.
    static func paths(_ options: ServeOptions) throws(Failure) -> [String] {
        var seen: Set<String> = []
        return try Startup.dataDirectories(options.sources).map { FileSystem.absolutePath($0) }
            .filter { seen.insert($0).inserted }
    }

    /// The directory that has the metadata log.
    func pathOfMetadata() throws(Failure) -> String {
        let paths = try paths()
        if let path = paths.first(where: Self.hasMetadata) { return path }
        _ = try Self.properties(of: paths[0])
        throw Failure(
            "the data directory \(paths[0]) has no metadata log",
            advice: "Name the node's directory that has \(DataDirectory.metadataFolder).")
    }

    static func hasMetadata(_ path: String) -> Bool {
        FileSystem.exists("\(path)/\(DataDirectory.metadataFolder)")
    }

    /// Reads a directory's `meta.properties`, and throws if that is missing or invalid.
    static func properties(of path: String) throws(Failure) -> MetaProperties {
        guard let properties = NodeIdentity.properties(in: path) else {
            throw Failure(
                "\(path) is not the data directory of a node",
                advice: "Name the directory of log.dirs, which has the file meta.properties.")
        }
        return properties
    }
}
