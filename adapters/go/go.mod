module highwater

go 1.25
