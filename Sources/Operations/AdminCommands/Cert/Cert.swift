internal import ArgumentParser

/// `strom cert`.
struct Cert: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Create certificates for TLS.", subcommands: [CertCreate.self])
}
