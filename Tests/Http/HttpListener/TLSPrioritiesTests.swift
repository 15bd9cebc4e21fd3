import Configuration
import HttpListener
import Testing

struct TLSPrioritiesTests {
    private func priorities(_ versions: ClosedRange<Int> = 12...13, _ suites: String...) -> String {
        var configuration = TLSConfiguration()
        configuration.versions = versions
        configuration.cipherSuites = suites
        return TLSPriorities(configuration).description
    }

    @Test func `only the versions of the settings are allowed`() {
        #expect(priorities() == "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2")
        #expect(priorities(13...13) == "NORMAL:-VERS-ALL:+VERS-TLS1.3")
    }

    @Test func `a version without a cipher suite is left out`() {
        #expect(
            priorities(12...13, "TLS_AES_256_GCM_SHA384")
                == "NORMAL:-VERS-ALL:+VERS-TLS1.3:-CIPHER-ALL:+AES-256-GCM")
    }

    @Test func `combinations that the settings do not list are named`() {
        func unlisted(_ suites: String...) -> [String] {
            var configuration = TLSConfiguration()
            configuration.cipherSuites = suites
            return TLSPriorities(configuration).unlistedSuites
        }
        #expect(unlisted().isEmpty)
        #expect(unlisted("TLS_AES_256_GCM_SHA384", "ECDHE-RSA-AES256-GCM-SHA384").isEmpty)
        #expect(unlisted("ECDHE-RSA-AES128-SHA", "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA").isEmpty)
        #expect(
            unlisted("TLS_AES_128_GCM_SHA256", "ECDHE-RSA-AES256-GCM-SHA384")
                == ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"])
        #expect(
            unlisted("ECDHE-RSA-CHACHA20-POLY1305", "AES128-GCM-SHA256")
                == ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"])
        #expect(unlisted("ECDHE-RSA-AES128-SHA256") == ["TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA"])
    }

    @Test(arguments: [
        ("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "+AES-128-GCM:-KX-ALL:+ECDHE-RSA"),
        ("ECDHE-ECDSA-CHACHA20-POLY1305", "+CHACHA20-POLY1305:-KX-ALL:+ECDHE-ECDSA"),
        ("TLS_DHE_RSA_WITH_AES_256_CBC_SHA", "+AES-256-CBC:-KX-ALL:+DHE-RSA"),
        ("TLS_RSA_WITH_AES_128_CCM_8", "+AES-128-CCM-8:-KX-ALL:+RSA"),
        ("AES256-GCM-SHA384", "+AES-256-GCM:-KX-ALL:+RSA"),
    ])
    func `suites are read in the names of Java and OpenSSL`(suite: String, words: String) {
        #expect(priorities(12...13, suite) == "NORMAL:-VERS-ALL:+VERS-TLS1.2:-CIPHER-ALL:\(words)")
    }
}
