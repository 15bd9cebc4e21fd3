internal import ArgumentParser
import Commands
import Configuration
import ObjectStorage
import Server
import Syscalls

/// The options of commands that use an object store themselves.
struct StoreOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "A broker's configuration file, for the settings strom.tier.*.", valueName: "path"),
        completion: .file())
    var config: String?

    @Option(
        name: .customLong("override"),
        help: ArgumentHelp(
            "A setting that replaces those of the file and of variables. Can be repeated.",
            valueName: "key=value"))
    var overrides: [KeyValue] = []

    /// Opens the store at `url`, or that of the setting `strom.tier`.
    func open(_ url: String?, named flag: String, mayCreate: Bool = false) throws -> any ObjectStore
    {
        var sources: SettingSources = SettingSources(environment: Environment.all())
        sources.configFile = config
        sources.flags =
            overrides.map { .init("--override \($0.key)", $0.key, $0.value) }
            + (url.map { [GivenSettings.Flag(flag, "strom.tier", $0)] } ?? [])
        let given: GivenSettings = try sources.given()
        var isNamed = false
        do throws(SettingError) {
            let layers = BrokerLayers(given: given.values)
            guard let configuration = try TierConfiguration(layers) else {
                throw SettingError.conflict(["strom.tier"], "strom.tier is not set")
            }
            if case .folder(let path) = configuration.location, !mayCreate, !FileSystem.exists(path)
            {
                throw SettingError.conflict(["strom.tier"], "the folder \(path) does not exist")
            }
            isNamed = true
            return try ObjectStores.open(configuration)
        } catch {
            throw Failure(
                given.explained(error),
                advice: !isNamed && error.names == ["strom.tier"]
                    ? "Name the store, such as s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or file:///FOLDER."
                    : nil)
        }
    }
}

extension Failure {
    /// The object store did not let a command do something.
    init(to action: String, _ error: ObjectStoreError) {
        let advice: String? =
            switch error {
            case .refused: "Check the bucket, the credentials and their permissions."
            case .unavailable: "Check strom.tier.endpoint, and whether the server runs."
            case .notFound, .damaged: nil
            }
        self.init("cannot \(action): \(error.reason)", advice: advice)
    }
}
