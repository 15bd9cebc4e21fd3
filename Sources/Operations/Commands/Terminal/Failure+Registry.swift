package import SchemaClient
import Syscalls

extension Failure {
    /// The error of a schema registry, with advice.
    package init(_ error: RegistryError) {
        self.init(error.description, advice: Self.advice(for: error))
    }

    private static func advice(for error: RegistryError) -> String? {
        switch error {
        case .unreachable:
            "Name a registry that runs with --registry URL or STROM_REGISTRY. "
                + "That of `strom serve --http auto` is found through the broker."
        case .untrusted:
            "Name the authority's certificate with schema.registry.ssl.truststore.location in the file of "
                + "--command-config."
        case .malformed, .refused(_, _, 404, _), .refused(_, 300..<400, _, _):
            "Check the URL. That of Apicurio ends with /apis/ccompat/v7."
        case .refused(_, 401, _, _):
            "Log in with USER:PASSWORD@ in the URL, or with basic.auth.user.info or bearer.auth.token in "
                + "the file of --command-config."
        case .refused(_, 403, _, _): "The user may not do this."
        case .refused(_, 405, _, _): "This registry does not support the request."
        case .refused where error.isIncompatible:
            "`strom schema check` lists the reasons, and `strom schema config` shows the level."
        case .refused(_, _, 40401, _): "`strom schema list` shows all subjects."
        case .refused(_, _, 40402, _): "`strom schema list SUBJECT` shows its versions."
        case .refused(_, _, 40404, _), .refused(_, _, 40406, _):
            "`strom schema delete --permanent` removes what is soft-deleted."
        case .refused(_, _, 42205, _): "`strom schema config` shows the mode."
        case .refused, .unsent, .unusable: nil
        }
    }
}
