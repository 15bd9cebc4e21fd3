"""What the console says about merged tables before it is too late."""

from lib.cluster import until

SITE = {}
SUMS = {"strom.merge": "aggregate:sum(n)"}


def test_rows_of_sums_are_resent_and_imported_only_with_consent(site, tab):
    site.create("sums", configs=SUMS)
    site.produce("sums__in", [{"key": "k", "value": '{"n":1}'}])
    until(lambda: site.read("sums"), "the row")
    tab.open("topics/sums")
    file = tab.export("json")
    for count, (route, opener, values, verb) in enumerate([
        ("sums", "Import", {"A JSON export": file}, "Import"), ("sums/records?partitions=0&record=0:0", "Edit and resend", {}, "Send"),
        ("sums__in/records?partitions=0&record=0:0", "Edit and resend", {}, "Send"),
    ], 1):
        tab.open(f"topics/{route}")
        tab.click(opener)
        tab.fill(values)
        tab.click(verb)
        tab.sees("The sums may count twice")
        tab.click(verb)
        assert len(site.read("sums__in")) == count
        tab.fill({"Add these values to the sums": True})
        tab.finish(verb)
        until(lambda count=count: len(site.read("sums__in")) == count + 1, "the change")


def test_a_single_partition_by_default_is_pointed_out(site, tab):
    tab.open("topics")
    tab.click("Create topic")
    tab.fill({"Name": "narrow", "More settings": "strom.merge=partial"})
    tab.click("Create")
    tab.sees("a merged table cannot grow")


def test_an_expiry_says_what_it_deletes_before_it_is_set(site, tab):
    site.create("sessions", configs={"strom.merge": "last"})
    site.produce("sessions__in", [{"key": "k", "value": "v"}])
    until(lambda: site.read("sessions"), "the row")
    tab.open("topics/sessions/settings")
    tab.main.get_by_role("row").filter(has_text="strom.merge.expiry.ms").get_by_role("button", name="Edit").click()
    tab.fill({"Value": "2 days"})
    tab.click("Save")
    tab.sees("This deletes up to 1 record", "rows that do not change within that time")
