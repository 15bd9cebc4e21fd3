internal import ArgumentParser
import ClusterMetadata
import Commands
import KafkaClient

/// The user, client or address that quotas apply to.
struct QuotaTarget: ParsableArguments {
    @Option(help: ArgumentHelp("The quotas of this user.", valueName: "name"))
    var user: String?

    @Flag(help: "The default for users.")
    var defaultUser = false

    @Option(help: ArgumentHelp("The quotas of clients with this client ID.", valueName: "id"))
    var client: String?

    @Flag(help: "The default for client IDs.")
    var defaultClient = false

    @Option(
        help: ArgumentHelp("The quotas of connections from this address.", valueName: "address"))
    var ip: String?

    @Flag(help: "The default for addresses.")
    var defaultIp = false

    func validate() throws {
        for (name, isDefault, option) in [
            (user, defaultUser, "user"), (client, defaultClient, "client"), (ip, defaultIp, "ip"),
        ] where name != nil && isDefault {
            throw ValidationError("--\(option) and --default-\(option) cannot be used together.")
        }
        guard ip == nil && !defaultIp || parts.count == 1 else {
            throw ValidationError("--ip cannot be used together with --user or --client.")
        }
    }

    /// The entity as the protocol has it.
    var parts: [QuotaPart] {
        var parts: [QuotaPart] = []
        if user != nil || defaultUser { parts.append(QuotaPart(.user, user)) }
        if client != nil || defaultClient { parts.append(QuotaPart(.client, client)) }
        if ip != nil || defaultIp { parts.append(QuotaPart(.ip, ip)) }
        return parts
    }

    /// Throws if no entity is given.
    func requireAny() throws {
        guard parts.isEmpty else { return }
        throw ValidationError(
            "Use --user NAME, --client ID (or both), --ip ADDRESS, or a --default-….")
    }
}

extension QuotaPart {
    /// Warns if the name is probably meant as something else, so that its quotas apply to nobody.
    func warnOfName() {
        guard let name, let doubt = QuotaName.doubt(about: name, ofType: kind.rawValue) else {
            return
        }
        Notice.print("warning: \(doubt)")
    }
}
