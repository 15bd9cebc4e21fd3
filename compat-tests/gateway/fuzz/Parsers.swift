// Each parser that reads what strangers send, or what operators write by hand, behind one function for libFuzzer.
// `compat-tests/gateway/fuzz/parsers` compiles this file together with the parsers.
import COpenSSL
import Glibc

/// Reads bytes as a key store, and as a trust store with and without its password.
private func readStore(_ bytes: [UInt8]) {
    var configuration = TLSConfiguration()
    configuration.key = .init("key", .bytes(bytes))
    configuration.storePassword = "secret"
    _ = try? TLSContext(configuration, for: .server)
    configuration.key = nil
    configuration.trusted = [.init("trust", .bytes(bytes))]
    for password in ["secret", nil] {
        configuration.trustPassword = password
        _ = try? TLSContext(configuration, for: .client)
    }
}

/// The parsers by the names of their folders in `seeds`.
private let parsers: [String: @Sendable ([UInt8]) -> Void] = [
    "jaas": { bytes in
        let text = String(decoding: bytes, as: UTF8.self)
        _ = try? JaasFile(text)
        guard let entry = try? JaasEntry(text) else { return }
        let again = try? JaasEntry(entry.text)
        precondition(again?.options == entry.options, "an entry is not read as it was written")
    },
    "jwks": { bytes in
        for key in JSONWebKeySet(bytes)?.keys ?? [] { _ = VerifyingKey(key) }
    },
    "jwt": { bytes in
        let token = String(decoding: bytes, as: UTF8.self)
        guard let token = try? BearerToken(token) else { return }
        for algorithm in SignatureAlgorithm.allCases { _ = token.signature(for: algorithm) }
        guard let claims = try? token.claims() else { return }
        var rules = TokenRules()
        for isSigned in [true, false] {
            rules.isSigned = isSigned
            _ = try? rules.check(claims, at: 1_750_000_000_000)
        }
    },
    "mapping": { bytes in
        let parts = texts(bytes)
        _ = (try? PrincipalMapping(parts[0]))?.name(for: parts.last ?? "")
        _ = DistinguishedName(der: bytes)?.description
    },
    "oauth": { bytes in
        guard let login = try? BearerLogin(bytes) else { return }
        let again = try? BearerLogin(
            BearerLogin(token: login.token, extensions: login.extensions).message)
        precondition(again?.token == login.token, "a message is not read as it was written")
    },
    "pem": { bytes in
        var configuration = TLSConfiguration()
        let text = String(decoding: bytes, as: UTF8.self)
        configuration.key = .init("key", .text(text))
        configuration.keyPassword = "secret"
        _ = try? TLSContext(configuration, for: .server)
        configuration.key = nil
        configuration.trusted = [.init("trust", .text(text))]
        _ = try? TLSContext(configuration, for: .client)
    },
    "pkcs12": readStore,
    "jks": readStore,
    "scram": { bytes in
        let messages = bytes.split(separator: 0, omittingEmptySubsequences: false).map(Array.init)
        let credential = ScramCredential(
            salt: [1, 2, 3], iterations: 4096, storedKey: Array(repeating: 1, count: 32),
            serverKey: Array(repeating: 2, count: 32))
        if var server = try? ScramServer(messages[0], .sha256) {
            _ = server.challenge(credential, random: [4, 5, 6])
            _ = try? server.finish(messages.last ?? [])
        }
        _ = try? PlainLogin(bytes)
        _ = try? ScramUser.list(String(decoding: bytes, as: UTF8.self))
    },
    "web": { bytes in
        _ = ResourceAddress(String(decoding: bytes, as: UTF8.self))
    },
]

/// The texts between zeros; at least one.
private func texts(_ bytes: [UInt8]) -> [String] {
    bytes.split(separator: 0, omittingEmptySubsequences: false).map {
        String(decoding: $0, as: UTF8.self)
    }
}

private let parser: @Sendable ([UInt8]) -> Void = {
    let name = unsafe getenv("PARSER").map { unsafe String(cString: $0) } ?? ""
    guard let parser = parsers[name], (try? TLSContext.load()) != nil else {
        fatalError("PARSER must be one of \(parsers.keys.sorted())")
    }
    return parser
}()

/// Is called by libFuzzer for each input.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzz(_ data: UnsafePointer<UInt8>, _ count: Int) -> CInt {
    unsafe parser(Array(UnsafeBufferPointer(start: data, count: count)))
    return 0
}
